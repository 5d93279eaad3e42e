import { deepStrictEqual as equal, match } from "node:assert/strict";
import { deployments, leases, pods, replicaSets, services } from "../../../api/resources.ts";
import { type Fault, type FaultTable, noFaults } from "../../../cluster/host/faults/mod.ts";
import type { ObjectName } from "../experiment_file/types.ts";
import { faultWith, ScriptedCluster } from "../run/testing.ts";
import { isDnsPod } from "./cluster_view.ts";

function tableOf(version: number, ...faults: Partial<Fault>[]): FaultTable {
  return { ...noFaults, version, faults: faults.map(faultWith) };
}

const ofPods = { intent: { targets: ["pod/app=web"], options: {} } };
const delay = { packets: [{ from: null, to: null, cut: false, delayMs: 5, jitterMs: 0, lossRate: 0 }] };
const named = (resource: ObjectName["resource"], name: string) => ({ resource, namespace: "default", name });

Deno.test("the table of faults is read again only while a fault selects pods or delays packets", async () => {
  const cases: [Partial<Fault>[], number][] = [[[{}], 0], [[{}, ofPods], 2], [[{}, delay], 2]];
  for (const [faults, expected] of cases) {
    using cluster = await ScriptedCluster.start();
    let reads = 0;
    cluster.subject.changeFaults = async () => (reads++, { table: tableOf(1, ...faults), silent: [] });
    cluster.view.faults = tableOf(1, ...faults);
    await cluster.time.advance(250);
    equal(reads, expected);
  }
});

Deno.test("only a newer table replaces the view's, and is announced", async () => {
  using cluster = await ScriptedCluster.start();
  const { view } = cluster;
  const versions = [1, 2, 3];
  const announced: string[] = [];
  cluster.subject.changeFaults = async () => ({ table: tableOf(versions.shift() ?? 3, ofPods), silent: [] });
  view.onFaultsRead = (before, after) => announced.push(`${before.version} to ${after.version}`);
  view.faults = tableOf(2, { ...ofPods, problem: "no API" }, { lapse: "it overflowed" }, {});
  await cluster.time.advance(450);
  equal(announced, ["2 to 3"]);
  match([...view.faultProblems].join("\n"), /^kill pod\/app=web: It may .* no API\nkill a: It did not hold .*wed\.$/);
});

Deno.test("listeners hear of every change but those of Leases", async () => {
  using cluster = await ScriptedCluster.start();
  let changes = 0;
  cluster.view.beforeChange(() => changes++);
  await cluster.put(leases, "a", {});
  equal(changes, 0);
  await cluster.putService("a");
  equal(changes, 1);
});

Deno.test("a container runs since it was first seen, unless its node has lost power since", async () => {
  using cluster = await ScriptedCluster.start();
  const { view, time } = cluster;
  const startMs = time.now();
  await cluster.putServer("a", "10.0.0.1");
  await time.advance(500);
  const side = { name: "side", containerID: "side", state: { waiting: {} } };
  await cluster.put(pods, "a", { status: { initContainerStatuses: [side] } });
  const since = (container = "main") => view.runningSince(view.pods.get("default/a") ?? {}, container);
  equal([since(), since("side"), since("absent")], [startMs, undefined, undefined]);
  view.faults = { ...tableOf(1), powerLostAtMs: { n1: startMs - 1, n2: startMs + 1 } };
  equal(since(), startMs);
  const outages = [{ scope: "node", name: "n1", state: "off" }, {
    scope: "node",
    name: "n3",
    state: "paused",
  }] as const;
  view.faults = { ...tableOf(2, { outages }), powerLostAtMs: { n1: startMs } };
  equal(since(), undefined);
  equal(["n1", "n2", "n3"].map((node) => view.isStopped(node)), [true, false, true]);
});

Deno.test("podsOf() finds the pods of a selector, of endpoints and of a workload, without terminating ones", async () => {
  using cluster = await ScriptedCluster.start();
  const { view } = cluster;
  const podsOf = (...name: Parameters<typeof named>) =>
    view.podsOf(named(...name)).map(({ metadata }) => metadata?.name);
  const ownedBy = (uid = "") => ({ ownerReferences: [{ controller: true, uid }] });
  await cluster.put(deployments, "web", { spec: { replicas: 2 } });
  await cluster.put(replicaSets, "web-1", { metadata: ownedBy(view.get(named("deployments", "web"))?.metadata?.uid) });
  const metadata = { ...ownedBy(view.get(named("replicasets", "web-1"))?.metadata?.uid), labels: { app: "web" } };
  const a = await cluster.putServer("a", "10.0.0.1");
  await cluster.putServer("b", "10.0.0.2");
  await cluster.put(pods, "a", { metadata });
  await cluster.put(pods, "old", { metadata: { ...metadata, deletionTimestamp: "2026-01-01T00:00:00Z" } });
  await cluster.put(pods, "host", { spec: { hostNetwork: true }, status: { podIP: "10.0.0.3" } });
  await cluster.put(pods, "done", { status: { podIP: "10.0.0.4", phase: "Succeeded" } });
  await cluster.putService("web", { selector: { app: "web" } });
  equal([podsOf("deployments", "web"), podsOf("services", "web"), podsOf("pods", "old")], [["a"], ["a"], ["old"]]);
  await cluster.put(services, "db", {});
  const byAddress = [2, 3, 4].map((i) => ({ addresses: [`10.0.0.${i}`], targetRef: { kind: "VM", name: "a" } }));
  const unready = { ...a, conditions: { ready: false } };
  await cluster.putEndpoints("db", [unready, ...byAddress]);
  equal(podsOf("services", "db"), ["b"]);
  await cluster.putEndpoints("db", [unready]);
  equal(podsOf("services", "db"), ["a"]);
});

Deno.test("a pod of the DNS has both its namespace and its label", () => {
  const of = (namespace: string, app: string) => isDnsPod({ metadata: { namespace, labels: { "k8s-app": app } } });
  equal([of("kube-system", "kube-dns"), of("default", "kube-dns"), of("kube-system", "a")], [true, false, false]);
});
