import { deepStrictEqual as equal } from "node:assert/strict";
import { deployments, nodes, pods } from "../../api/resources.ts";
import { noFaults } from "../../cluster/host/faults/mod.ts";
import { zoneLabel } from "../../cluster/model/mod.ts";
import { controlledBy, readiness, ScriptedCluster } from "../engine/run/testing.ts";
import { healAll, isDisturbed, spreadPods } from "./balance.ts";
import type { Story } from "./story.ts";

const { signal } = new AbortController();

function putReadyPod(cluster: ScriptedCluster, namespace: string, name: string, nodeName: string): Promise<void> {
  const metadata = controlledBy(cluster.view.get({ resource: "deployments", namespace, name: "web" }));
  return cluster.put(pods, `${namespace}/${name}`, { metadata, spec: { nodeName }, ...readiness(true) });
}

/** Returns a cluster with the nodes `a` and `b`, each a zone, and a pod of the Deployment `web` on each of `placed`. */
async function clusterWith(placed: string, namespace = "default"): Promise<ScriptedCluster> {
  const cluster = await ScriptedCluster.start();
  for (const name of "ab") {
    await cluster.put(nodes, name, { metadata: { labels: { [zoneLabel]: name } }, ...readiness(true) });
  }
  await cluster.put(deployments, `${namespace}/web`, { spec: { replicas: placed.length } });
  for (const [i, nodeName] of [...placed].entries()) {
    await putReadyPod(cluster, namespace, `web-${i}`, nodeName);
  }
  return cluster;
}

function storyOf({ view }: ScriptedCluster, probe: object = {}): Story {
  return { view, traffic: { probe } } as Story;
}

Deno.test("a cluster is disturbed by a fault, an unusable node, or a user's zones that differ by two pods", async () => {
  const cases: [string, string, (cluster: ScriptedCluster) => unknown, boolean][] = [
    ["aab", "default", () => {}, false],
    ["abbb", "default", () => {}, true],
    ["aa", "kube-system", () => {}, false],
    ["ab", "default", (cluster) => cluster.switchOff("a"), true],
    ["ab", "default", (cluster) => cluster.put(nodes, "a", { spec: { unschedulable: true } }), true],
    ["ab", "default", (cluster) => cluster.put(nodes, "a", readiness(false)), true],
  ];
  for (const [placed, namespace, change, expected] of cases) {
    using cluster = await clusterWith(placed, namespace);
    await change(cluster);
    equal(isDisturbed(storyOf(cluster)), expected, `${placed} ${change}`);
  }
});

Deno.test("pods are replaced one by one until the zones are level, or a replacement does not help", async () => {
  for (const [target, replacements] of [["b", 2], ["a", 1]] as const) {
    using cluster = await clusterWith("aaaa");
    const { subject, view, time } = cluster;
    await cluster.put(nodes, "b", { spec: { unschedulable: true, taints: [{ key: "node.kubernetes.io/a" }] } });
    const livePods = () => view.podsOf({ resource: "deployments", namespace: "default", name: "web" }).length;
    const outcome = spreadPods(subject, view, signal);
    await time.advance(1_000);
    equal([livePods(), view.nodes.list().some(({ spec }) => spec?.unschedulable)], [4, false]);
    await cluster.put(nodes, "b", { spec: { taints: [{ key: "own" }] } });
    await time.advance(1_000);
    let replaced = 0;
    while (livePods() === 3 && replaced <= replacements) {
      await putReadyPod(cluster, "default", `new-${replaced++}`, target);
      await time.advance(1_000);
    }
    equal([replaced, await cluster.outcomeOf(outcome, 0)], [replacements, "0 ms: ok"]);
  }
});

Deno.test("healing waits for a successful write that was sent afterwards, unless nothing was wrong", async () => {
  using cluster = await clusterWith("");
  const { time } = cluster;
  const subject = { ...cluster.subject, changeFaults: async () => ({ table: noFaults, silent: [] }) };
  const heal = (last: () => object) => {
    const probe = Object.defineProperty({}, "last", { get: last });
    return cluster.outcomeOf(healAll(subject, storyOf(cluster, probe), signal), 31_000);
  };
  equal(await heal(() => ({ isOk: true, sentAtMs: 0 })), "0 ms: ok");
  equal(await heal(() => ({ isOk: false, sentAtMs: time.monotonic() })), "30000 ms: ok");
  cluster.switchOff("a");
  equal(await heal(() => ({ isOk: true, sentAtMs: time.monotonic() - 500 })), "750 ms: ok");
  equal(cluster.view.faults, noFaults);
});
