/** Steps and ends of virtual runs that depend on what the earlier steps have left. */
import assert from "node:assert/strict";
import { asRecord } from "../../api/json_value.ts";
import { timelineTable } from "../../experiments/engine/report/tables.ts";
import { deployment } from "../kit/objects.ts";
import { run, runWith } from "./virtual_experiment.ts";

Deno.test("a step that writes goes to another apiserver if its own has just been killed", async () => {
  const { runs } = await runWith([deployment("web")], (file) => ({
    cluster: { controlPlanes: 3, workers: 1, timers: "upstream", manifests: [file] },
    // Killing the last apiserver selects the full simulation.
    steps: [{ kill: "control-plane-0" }, { restart: "deploy/web" }, { wait: "deploy/web" }, {
      kill: "control-plane-1,control-plane-2",
    }],
    repeat: 2,
  }));
  assert.deepEqual(runs.map(({ problems, setup }) => [setup.simulation, ...problems]), [["full"], ["full"]]);
});

Deno.test("a run lasts until the pods of the last of many lost nodes are evicted, and shows the nodes in few rows", async () => {
  const apart = { labelSelector: { matchLabels: { app: "web" } }, topologyKey: "kubernetes.io/hostname" };
  const affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [apart] } };
  const spec = { selector: { app: "web" }, ports: [{ port: 8080 }], publishNotReadyAddresses: true };
  const service = { apiVersion: "v1", kind: "Service", metadata: { name: "web" }, spec };
  const timers = { profile: "upstream", podEviction: "10s" };
  const { runs: [result] } = await runWith([deployment("web", { affinity }, { replicas: 24 }), service], (file) => ({
    cluster: { controlPlanes: 1, workers: 24, zones: 2, timers, manifests: [file] },
    traffic: [{ service: "web", rate: "10rps" }],
    steps: [{ kill: "zone=zone-b" }],
  }));
  const timeline = result?.timeline ?? [];
  assert.equal(timeline.filter(({ event }) => event === "evicted").length, 12);
  assert.equal(timelineTable(timeline).filter(([, , event]) => event === "last heartbeat").length, 1);
});

Deno.test("a wait for the rollout of an OnDelete StatefulSet says why it does not end", async () => {
  const { spec, ...rest } = deployment("db");
  const database = { ...rest, kind: "StatefulSet", spec: { ...asRecord(spec), updateStrategy: { type: "OnDelete" } } };
  const problemAfter = async (step: object) => {
    const { runs: [result] } = await runWith([database], (file) => ({
      cluster: { controlPlanes: 1, workers: 1, timers: "upstream", manifests: [file] },
      steps: [step, { wait: "sts/db", timeout: "10s" }],
    }));
    return result?.problems[0] ?? "";
  };
  assert.match(await problemAfter({ restart: "sts/db" }), /not ready after 10s: its update strategy is OnDelete/);
  assert.match(await problemAfter({ kill: "worker-1" }), /not ready after 10s$/);
});

Deno.test("delete takes all pods of a selector or one of them, and a grace period replaces theirs", async () => {
  const container = { name: "web", image: "web", lifecycle: { preStop: { sleep: { seconds: 20 } } } };
  const { spec, ...rest } = deployment("web", { containers: [container] }, { replicas: 3 });
  // A StatefulSet's pod is replaced only when it is gone.
  const set = { ...rest, kind: "StatefulSet", spec: { ...asRecord(spec), podManagementPolicy: "Parallel" } };
  async function outcomeOf(step: object): Promise<readonly [deletedPods: number, hasRunHooks: boolean]> {
    const { runs: [result] } = await runWith([set], (file) => ({
      cluster: { controlPlanes: 1, workers: 1, manifests: [file] },
      steps: [step, { wait: "sts/web" }, { sleep: "1s" }],
    }));
    const deleted = result?.timeline.find(({ event }) => event === "step")?.cause.split(", ").length ?? 0;
    return [deleted, (result?.steps.at(-1)?.atMs ?? NaN) - (result?.steps[0]?.atMs ?? NaN) > 20_000];
  }
  assert.deepEqual(await outcomeOf({ delete: "pod/app=web" }), [3, true]);
  assert.deepEqual(await outcomeOf({ delete: "one-of/pod/app=web", gracePeriod: "0s" }), [1, false]);
});

Deno.test("the loss of two control-plane nodes of three stops the API, and that of one does not", async () => {
  async function isGreen(kill: string): Promise<boolean> {
    const { green } = await run({
      cluster: { nodes: [{ count: 3, labels: { "node-role.kubernetes.io/control-plane": "" } }] },
      traffic: [{ api: "5rps" }],
      steps: [{ kill, for: "20s" }, { settle: "1s" }],
      expect: { gap: "15s" },
    });
    return green;
  }
  assert.deepEqual([await isGreen("worker-2"), await isGreen("worker-2,worker-3")], [true, false]);
});
