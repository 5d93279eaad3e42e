/** Graceful node shutdown, in virtual time. */
import assert from "node:assert/strict";
import { findCondition } from "../../api/conditions.ts";
import type { Node, Pod } from "../../api/gen/types.ts";
import { nodes, pods } from "../../api/resources.ts";
import { must } from "../../base/assert.ts";
import { addition, describeFaults, planFaults } from "../../cluster/host/faults/mod.ts";
import { experimentFormat } from "../../experiments/engine/experiment_file/fields.ts";
import { readExperiment } from "../../experiments/engine/experiment_file/read.ts";
import type { Subject } from "../../experiments/engine/subjects/subject.ts";
import { virtualSubject } from "../../experiments/engine/subjects/virtual.ts";

class Scene {
  readonly #subject: Subject;

  constructor(subject: Subject) {
    this.#subject = subject;
  }

  sleep(ms: number): Promise<void> {
    return this.#subject.platform.timers.sleep(ms);
  }

  async create(name: string, stopTime: string, spec: Partial<Pod["spec"]> = {}): Promise<void> {
    await this.#subject.client.create<Pod>(pods, {
      metadata: { name, namespace: "default", annotations: { "sauropod.dev/stop-time": stopTime } },
      spec: { nodeName: "worker-1", containers: [{ name: "main", image: "app:1" }], ...spec },
    });
  }

  async inject(verb: "shutdown" | "pause", options: Record<string, unknown> = {}): Promise<void> {
    const request = { verb, targets: ["worker-1"], options: { gracePeriod: 30_000, ...options } };
    await this.#subject.changeFaults(addition(await planFaults(request, "test", this.#subject.cluster)));
  }

  async heal(): Promise<void> {
    await this.#subject.changeFaults({ kind: "heal", owner: null });
  }

  async faults(): Promise<string[]> {
    return describeFaults((await this.#subject.changeFaults(null)).table);
  }

  async readiness(): Promise<string> {
    const { status, message } = findCondition(await this.#subject.client.get<Node>(nodes, "worker-1"), "Ready") ?? {};
    return `${status}: ${message}`;
  }

  /** Returns each pod's phase, and its reasons if it has any. */
  async pods(): Promise<Record<string, string>> {
    const { items } = await this.#subject.client.list<Pod>(pods, { namespace: "default" });
    return Object.fromEntries(items.map((pod) => {
      const words = [pod.status?.phase, pod.status?.reason, findCondition(pod, "DisruptionTarget")?.reason];
      return [pod.metadata?.name, words.filter(Boolean).join(" ")];
    }));
  }
}

function shutdownTest(name: string, story: (scene: Scene) => Promise<void>): void {
  Deno.test(name, async () => {
    const cluster = { controlPlanes: 1, workers: 2, timers: "upstream" };
    const file = JSON.stringify({ ...experimentFormat, cluster, steps: [{ sleep: "1s" }] });
    const { request } = must((await readExperiment(file, "e.json")).variants[0]?.cluster ?? undefined, "a cluster");
    await using subject = await virtualSubject(request, [], 1, { isAbridged: true });
    await subject.drive(() => story(new Scene(subject)));
  });
}

const ready = "True: kubelet is posting ready status";
const shuttingDown = "False: node is shutting down";
const critical = { priorityClassName: "system-cluster-critical" };

shutdownTest(
  "shutdown ends regular pods within their period, then critical ones, and then the node is off",
  async (scene) => {
    await scene.create("quick", "3s");
    await scene.create("impatient", "1h", { terminationGracePeriodSeconds: 6 });
    await scene.create("slow", "1h", { terminationGracePeriodSeconds: 600 });
    await scene.create("critical", "2s", critical);
    await scene.sleep(2_000);
    await scene.inject("shutdown", { for: 10_000 });
    await scene.sleep(1_000);
    assert.equal(await scene.readiness(), shuttingDown);
    await scene.create("late", "0s");
    await scene.sleep(18_000);
    const terminated = "Failed Terminated TerminationByKubelet";
    assert.deepEqual(await scene.pods(), {
      quick: terminated,
      impatient: terminated,
      slow: "Running",
      critical: "Running",
      late: "Failed NodeShutdown",
    });
    await scene.sleep(2_000);
    assert.notEqual((await scene.pods()).slow, "Running");
    assert.equal((await scene.pods()).critical, "Running");
    await scene.sleep(9_000);
    assert.deepEqual(await scene.faults(), ["worker-1 is off"]);
    assert.equal(await scene.readiness(), shuttingDown);
    const ended = await scene.pods();
    assert.notEqual(ended.critical, "Running");
    await scene.sleep(5_000);
    assert.equal(await scene.readiness(), ready);
    assert.deepEqual(await scene.pods(), ended);
  },
);

shutdownTest("heal cancels a shutdown, and spares the pods whose turn has not come", async (scene) => {
  await scene.create("regular", "10s");
  await scene.create("critical", "0s", critical);
  await scene.sleep(2_000);
  await scene.inject("shutdown");
  await scene.sleep(2_000);
  await scene.heal();
  await scene.create("late", "0s");
  await scene.sleep(60_000);
  assert.equal(await scene.readiness(), ready);
  const { regular, ...others } = await scene.pods();
  assert.notEqual(regular, "Running");
  assert.deepEqual(others, { critical: "Running", late: "Running" });
});

shutdownTest(
  "a node whose kubelet hangs is switched off in the end, and a second shutdown leaves it off",
  async (scene) => {
    await scene.create("regular", "1s");
    await scene.sleep(2_000);
    await scene.inject("pause");
    await scene.inject("shutdown");
    await scene.sleep(37_000);
    assert.ok((await scene.faults()).includes("worker-1 is shutting down"));
    await scene.sleep(2_000);
    assert.ok((await scene.faults()).includes("worker-1 is off"));
    await scene.inject("shutdown");
    assert.deepEqual(await scene.faults(), ["worker-1 is paused", "worker-1 is off"]);
  },
);
