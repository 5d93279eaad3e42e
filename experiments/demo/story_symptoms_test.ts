import { deepStrictEqual as equal } from "node:assert/strict";
import { nodes, pods } from "../../api/resources.ts";
import { ScriptedCluster } from "../engine/run/testing.ts";
import { evictionCountdowns, stuckWorkloads } from "./story_symptoms.ts";

Deno.test("a user's workload is stuck if a container or an init container cannot start", async () => {
  using cluster = await ScriptedCluster.start();
  const waiting = (reason: string) => [{ name: "c", state: { waiting: { reason } } }];
  const crashing = { containerStatuses: waiting("CrashLoopBackOff") };
  const starting = { containerStatuses: waiting("PodInitializing") };
  await cluster.put(pods, "crashing", { status: crashing });
  await cluster.put(pods, "kube-system/system", { status: crashing });
  await cluster.put(pods, "starting", { status: starting });
  await cluster.put(pods, "init", { status: { ...starting, initContainerStatuses: waiting("ErrImagePull") } });
  equal(Object.fromEntries(stuckWorkloads(cluster.view)), { crashing: "CrashLoopBackOff", init: "ErrImagePull" });
});

Deno.test("the countdown to an eviction is the shortest toleration, from the taint or a later election", async () => {
  using cluster = await ScriptedCluster.start();
  const taint = { key: "node.kubernetes.io/unreachable", effect: "NoExecute", timeAdded: "1970-01-01T00:00:10Z" };
  for (const name of ["lost", "empty"]) await cluster.put(nodes, name, { spec: { taints: [taint] } });
  const cases = [["lost", 30, "Running"], ["lost", 60, "Running"], ["lost", 1, "Failed"], ["other", 2, "Running"]];
  for (const [nodeName, tolerationSeconds, phase] of cases) {
    const spec = { nodeName, containers: [], tolerations: [{ operator: "Exists", tolerationSeconds }] };
    await cluster.put(pods, `p${tolerationSeconds}`, { spec, status: { phase } });
  }
  const leftAt = (nowMs: number, electedMs = 0) =>
    evictionCountdowns(cluster.view, nowMs, electedMs).map(({ leftMs }) => leftMs);
  equal([leftAt(15_000), leftAt(15_000, 12_000), leftAt(50_000)], [[25_000], [27_000], [0]]);
  await cluster.put(nodes, "lost", { status: { conditions: [{ type: "Ready", status: "True" }] } });
  equal(leftAt(15_000), []);
});
