import { deepStrictEqual as equal } from "node:assert/strict";
import { deployments, pods, replicaSets, type ResourceInfo } from "../../../api/resources.ts";
import { controlledBy, readiness, ScriptedCluster } from "../../engine/run/testing.ts";
import { ApplyTrace } from "./apply_trace.ts";

Deno.test("the trace follows a new Deployment to the first of its pods that has come furthest", async () => {
  using cluster = await ScriptedCluster.start();
  const find = (info: ResourceInfo, name: string) =>
    cluster.api.objects(info).find((each) => each.metadata?.name === name);
  await cluster.put(deployments, "old", {});
  const trace = new ApplyTrace();
  await cluster.outcomeOf(trace.start(cluster.subject, cluster.view), 0);
  const last = () =>
    trace.records().map(({ component, name, detail }) => `${component} ${name} ${detail}`.trim()).at(-1);
  equal([last(), trace.hasReached("apiserver")], [undefined, false]);

  await cluster.put(deployments, "web", {});
  equal([last(), trace.hasReached("apiserver"), trace.hasReached("scheduler")], ["etcd web", true, false]);
  await cluster.put(replicaSets, "web-1", { metadata: controlledBy(find(deployments, "web")) });
  for (const name of "ab") await cluster.put(pods, name, { metadata: controlledBy(find(replicaSets, "web-1")) });
  await cluster.put(pods, "b", readiness(false));
  equal(last(), "controller-manager a");
  await cluster.put(pods, "b", { spec: { nodeName: "n1" } });
  equal([last(), trace.hasReached("scheduler")], ["scheduler b n1", true]);
  await cluster.put(pods, "b", { status: { ...readiness(true).status, podIP: "10.64.1.2" } });

  await cluster.putService("web");
  const endpoint = { addresses: ["10.64.1.2"], targetRef: { uid: find(pods, "b")?.metadata?.uid ?? "" } };
  await cluster.putEndpoints("none", [{ ...endpoint, conditions: { ready: true } }]);
  await cluster.putEndpoints("web", [{ ...endpoint, conditions: { ready: false } }]);
  equal(last(), "kubelet b 10.64.1.2");
  await cluster.putEndpoints("web", [{ ...endpoint, conditions: { ready: true } }]);
  equal([last(), trace.records().length], ["kube-proxy web 10.96.0.9 → 10.64.1.2", 6]);
});
