import { deepStrictEqual as equal } from "node:assert/strict";
import type { NodeSpec } from "../../../api/gen/types.ts";
import { nodes, pods } from "../../../api/resources.ts";
import { readiness, ScriptedCluster } from "../run/testing.ts";
import { BystanderWatch } from "./bystanders.ts";

Deno.test("the application has a pod for each node that takes pods, up to three", async () => {
  const soft = { key: "a", effect: "PreferNoSchedule" } as const;
  const closed: NodeSpec[] = [{ unschedulable: true }, { taints: [soft, { key: "b", effect: "NoSchedule" }] }];
  const cases: [NodeSpec[], number][] = [[closed, 0], [[...closed, {}, { taints: [soft] }], 2], [[{}, {}, {}, {}], 3]];
  for (const [specs, replicas] of cases) {
    using cluster = await ScriptedCluster.start();
    await cluster.put(nodes, "lost", readiness(false));
    for (const [i, spec] of specs.entries()) await cluster.put(nodes, `n${i}`, { spec, ...readiness(true) });
    const watch = new BystanderWatch(cluster.view, cluster.time);
    await watch.deploy(cluster.subject, "probes");
    await cluster.time.advance(0);
    equal(watch.application && cluster.view.replicasOf(watch.application), replicas || undefined);
  }
});

Deno.test("harm counts once, for the application's pods and the nodes at which no step was aimed", async () => {
  using cluster = await ScriptedCluster.start();
  const labels = { "sauropod.dev/bystander": "true" };
  for (const name of ["n1", "n2", "target"]) await cluster.put(nodes, name, readiness(true));
  await cluster.put(nodes, "lost", readiness(false));
  for (const key of ["probes/a", "probes/b", "probes/c", "other/a"]) {
    await cluster.put(pods, key, { metadata: { labels }, spec: { nodeName: "n1" }, ...readiness(true) });
  }
  await cluster.put(pods, "probes/unlabelled", readiness(true));
  const watch = new BystanderWatch(cluster.view, cluster.time);
  await watch.deploy(cluster.subject, "probes");
  watch.begin();
  await cluster.time.advance(100);
  const originMs = cluster.time.monotonic();
  await cluster.time.advance(5);
  const touched = { metadata: { annotations: { a: "b" } } };
  for (const name of ["n1", "target"]) await cluster.put(nodes, name, readiness(false));
  for (const name of ["n2", "lost"]) await cluster.put(nodes, name, touched);
  for (const key of ["probes/a", "probes/unlabelled", "other/a"]) await cluster.put(pods, key, readiness(false));
  await cluster.put(pods, "probes/b", { metadata: { deletionTimestamp: "2026-01-01T00:00:00Z" } });
  for (const key of ["probes/a", "probes/b", "probes/c"]) await cluster.put(pods, key, touched);
  equal(watch.recording(new Set(["target"]), originMs), {
    bystanders: { nodesNotReady: 1, podsUnready: 1, podsEvicted: 1 },
    harmedAtMs: [5, 5, 5],
  });
  equal(watch.lostNodes().map(({ name }) => name), ["n1", "target"]);
});
