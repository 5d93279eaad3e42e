import { deepStrictEqual as equal } from "node:assert/strict";
import { namespaces, pods, replicaSets } from "../../../api/resources.ts";
import type { RestClient } from "../../../client/types.ts";
import { controlledBy, ScriptedCluster } from "../run/testing.ts";
import type { Connections } from "./connections.ts";
import { keptProbeObjects } from "./limits.ts";
import { type PodProbeKind, startPodProbe } from "./pod_probes.ts";

/** The probe has an interval of 100 ms. Its label selectors are dropped, because the fake API has none. */
async function probeOf(cluster: ScriptedCluster, kind: PodProbeKind) {
  const { client: fake } = cluster.api;
  const client: RestClient = {
    ...fake,
    list: (info, { labelSelector: _, ...options } = {}) => fake.list(info, options),
    watch: (info, { labelSelector: _, ...options } = {}) => fake.watch(info, options),
  };
  const connections: Pick<Connections, "kept" | "use"> = { kept: [client], use: (_turn, work) => work(client) };
  await cluster.put(namespaces, "default", {});
  const config = { kind, namespace: "default", intervalMs: 100 };
  const probe = await startPodProbe(config, connections as Connections, cluster.subject.platform);
  const latencies = () => probe.records.map(({ dueAt, doneAt }) => doneAt === null ? null : doneAt - dueAt);
  return { latencies, [Symbol.asyncDispose]: async () => void await cluster.outcomeOf(probe.stop(), 60_000) };
}

Deno.test("an operation of the scheduler's probe ends when its pod has a node", async () => {
  using cluster = await ScriptedCluster.start();
  await using probe = await probeOf(cluster, "bind");
  await cluster.time.advance(230);
  await cluster.put(pods, "bind-1", { spec: { nodeName: "n" } });
  equal(probe.latencies(), [null, 130, null]);
});

Deno.test("an operation of the controller's probe ends when its ReplicaSet has a pod, and only the latest are kept", async () => {
  using cluster = await ScriptedCluster.start();
  await using probe = await probeOf(cluster, "reconcile");
  for (let turn = 0; turn <= keptProbeObjects; turn++) {
    await cluster.time.advance(turn === 0 ? 30 : 100);
    await cluster.put(pods, `pod-${turn}`, { metadata: controlledBy({ metadata: { name: `reconcile-${turn}` } }) });
  }
  equal(new Set(probe.latencies()), new Set([30]));
  const names = cluster.api.objects(replicaSets).map(({ metadata }) => metadata?.name);
  equal([names.length, names.includes("reconcile-0")], [keptProbeObjects, false]);
});
