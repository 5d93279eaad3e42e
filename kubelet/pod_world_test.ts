/** Random pods on one node, under restarts of the kubelet, losses of power, crashes, resizes and deletions. */
import { deepStrictEqual as deepEqual } from "node:assert/strict";
import type { Container } from "../api/gen/types.ts";
import { isPodTerminal, isSidecar } from "../api/pods.ts";
import { createWorld } from "../platform/sim/mod.ts";
import type { PodObject } from "./node_agent.ts";
import type { RuntimeContainer } from "./runtime/types.ts";
import { podOf, TestNode } from "./testing.ts";

type Pick = <T>(...choices: [T, ...T[]]) => T;

/** The time that a container may outlive its grace period: a late preStop hook, and the wait after SIGTERM. */
const overrunMs = 4_000;
const phaseOrder = ["Pending", "Running"];

function randomPod(name: string, pick: Pick): PodObject {
  const hook = () => ({ sleep: { seconds: pick(1, 4, 100) } });
  const probe = { tcpSocket: { port: 1 }, periodSeconds: 5, initialDelaySeconds: pick(0, 3) };
  const restartPolicy = pick("Always", "OnFailure", "Never");
  const lasting = (name: string): Container => ({
    name,
    image: pick("i", "stubborn"),
    resources: { requests: { cpu: "100m" } },
    ...pick({}, { startupProbe: probe }, { readinessProbe: probe, livenessProbe: probe }),
    ...pick({}, { lifecycle: { preStop: hook() } }, { lifecycle: { postStart: { sleep: { seconds: 2 } } } }),
    ...restartPolicy !== "Never" &&
      pick({}, { resizePolicy: [{ resourceName: "cpu", restartPolicy: "RestartContainer" }] }),
  });
  const init = (name: string) =>
    pick<Container[]>([], [{ name, image: "i" }], [{ ...lasting(name), restartPolicy: "Always" }]);
  const rules = [{ action: pick("Restart", "RestartAllContainers"), exitCodes: { operator: "In", values: [137] } }];
  return podOf(name, {
    restartPolicy,
    terminationGracePeriodSeconds: pick(1, 30),
    initContainers: ["i1", "i2", "i3"].flatMap(init),
    containers: [
      lasting("a"),
      ...pick<Container[]>([], [lasting("b")], [{
        name: "b",
        image: "i",
        restartPolicy: "Never",
        restartPolicyRules: rules,
      }]),
    ],
  });
}

/** Returns what is wrong with starting `own` beside the pod's other instances, or null. */
function startViolation(
  pod: PodObject | undefined,
  own: RuntimeContainer,
  others: readonly RuntimeContainer[],
): string | null {
  if (pod === undefined || isPodTerminal(pod)) return "its pod has ended";
  if (others.some(({ name, state }) => name === own.name && state === "running")) return "another instance runs";
  if (others.some(({ name, attempt }) => name === own.name && attempt >= own.attempt)) {
    return "its restart count went back";
  }
  const init = pod.spec?.initContainers ?? [];
  const index = init.findIndex(({ name }) => name === own.name);
  const missing = (index < 0 ? init : init.slice(0, index)).find((each) =>
    !others.some(({ name, sandboxId, state, exitCode }) =>
      name === each.name && sandboxId === own.sandboxId && (isSidecar(each) || (state === "exited" && exitCode === 0))
    )
  );
  return missing === undefined ? null : `${missing.name} has not run in its sandbox`;
}

/** @returns the broken invariants */
async function explore(seed: number): Promise<string[]> {
  const { random } = createWorld({ seed }).host("script").platform;
  const pick: Pick = (...choices) => choices[random.int(choices.length)] ?? choices[0];
  using node = new TestNode();
  const now = () => node.platform.clock.now();
  const violations: string[] = [];
  /** The pods that a fault has hit, which alone may restart containers. */
  const disturbed = new Set<string>();
  const deletions = new Map<string, { graceMs: number; endMs: number }>();
  const names = ["p", "q", "r"] as const;
  node.runtime.onStart = (own, others) => {
    const uncaused = own.attempt > 0 && !disturbed.has(own.podUid) ? "nothing caused a restart" : null;
    const why = startViolation(node.pods.get(own.podUid), own, others) ?? uncaused;
    if (why !== null) violations.push(`${own.podUid}/${own.name} started, but ${why}`);
  };
  node.onStatus = (pod, before) => {
    const [from = "Pending", to = ""] = [before.status?.phase, pod.status?.phase];
    const wentBack = isPodTerminal(before)
      ? to !== from
      : !isPodTerminal(pod) && phaseOrder.indexOf(to) < phaseOrder.indexOf(from);
    const name = pod.metadata?.name ?? "";
    if (wentBack) violations.push(`${name} went from ${from} to ${to}`);
    const isReady = ({ status }: PodObject) =>
      status?.conditions?.find(({ type }) => type === "Ready")?.status === "True";
    if (isReady(before) && !isReady(pod) && !disturbed.has(name) && !deletions.has(name)) {
      violations.push(`${name} turned unready`);
    }
    if (!isPodTerminal(pod)) return;
    void node.running(name).then((running) =>
      running.length > 0 && violations.push(`${name} is ${to} while ${running} runs`)
    );
  };
  function restartKubelet(meanwhile?: () => void): void {
    node.restartKubelet(meanwhile);
    // A new kubelet grants the grace period again.
    for (const each of deletions.values()) each.endMs = Math.max(each.endMs, now() + each.graceMs);
  }
  function remove(name: string): void {
    const graceMs = pick(0, 0, 3_000, 20_000, 200_000);
    const known = deletions.get(name) ?? { graceMs: Infinity, endMs: Infinity };
    if (graceMs < known.graceMs) deletions.set(name, { graceMs, endMs: Math.min(known.endMs, now() + graceMs) });
    node.delete(name, graceMs / 1000);
  }
  function resize(name: string): void {
    const pod = structuredClone(node.pods.get(name));
    const container = pod?.spec?.containers[0];
    if (pod === undefined || container === undefined) return;
    if (container.resizePolicy !== undefined) disturbed.add(name);
    container.resources = { requests: { cpu: pick("200m", "300m", "9") } };
    node.put(pod);
  }
  function losePower(): void {
    for (const name of names) disturbed.add(name);
    restartKubelet(() => node.runtime.losePower());
  }
  function crash(name: string): void {
    disturbed.add(name);
    node.runtime.killContainers(name);
  }
  async function pass(ms: number): Promise<void> {
    for (let leftMs = ms; leftMs > 0; leftMs -= 2_000) {
      await node.pass(Math.min(leftMs, 2_000));
      for (const [name, { endMs }] of deletions) {
        const running = now() > endMs + overrunMs ? await node.running(name) : [];
        if (running.length > 0) violations.push(`${name}/${running} outlived its grace period`);
      }
    }
  }
  for (const name of names) node.put(randomPod(name, pick));
  for (let turn = 0; turn < 12; turn++) {
    await pass(pick(1, 2, 500, 2_500, 8_000, 25_000));
    const restart = () => restartKubelet();
    pick<(name: string) => void>(restart, restart, restart, losePower, crash, resize, resize, remove, remove)(
      pick(...names),
    );
  }
  await pass(40_000);
  await node.pass(360_000);
  for (const name of names) {
    const pod = node.pods.get(name);
    const isSettled = deletions.has(name)
      ? pod === undefined && (await node.runtime.listPodSandboxes(name)).length === 0
      : pod?.spec?.restartPolicy === "Never" || pod?.status?.containerStatuses?.[0]?.ready === true;
    if (!isSettled) violations.push(`${name} has not settled: ${JSON.stringify(pod?.status)}`);
  }
  return violations;
}

Deno.test("the kubelet violates no pod lifecycle invariant for randomly generated pods under random faults", async () => {
  for (let seed = 1; seed <= Number(Deno.env.get("POD_SEEDS") ?? 25); seed++) {
    deepEqual({ seed, violations: await explore(seed) }, { seed, violations: [] });
  }
});
