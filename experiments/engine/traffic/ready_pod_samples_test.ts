import { deepStrictEqual as equal } from "node:assert/strict";
import { pods, replicaSets } from "../../../api/resources.ts";
import { readiness, ScriptedCluster } from "../run/testing.ts";
import { startWorkloadTraffic } from "./ready_pod_samples.ts";

Deno.test("a sample fails while a workload has too few ready pods on running nodes", async () => {
  using cluster = await ScriptedCluster.start();
  const { view, time } = cluster;
  const object = { resource: "replicasets", namespace: "default", name: "web" } as const;
  await cluster.put(replicaSets, "web", {
    spec: { replicas: 2 },
    status: { observedGeneration: 9, replicas: 2, readyReplicas: 2 },
  });
  const metadata = { ownerReferences: [{ controller: true, uid: view.get(object)?.metadata?.uid }] };
  for (const name of ["a", "b"]) {
    await cluster.putServer(name, "", name);
    await cluster.put(pods, name, { metadata, ...readiness(true) });
  }
  const startMs = time.monotonic();
  const traffic = { kind: "workload", name: "w", line: 1, rate: 10, timeoutMs: 0, object } as const;
  const sources = [undefined, 1].map((ready) => startWorkloadTraffic({ ...traffic, ready }, cluster));
  const changes = [
    () => cluster.put(pods, "a", readiness(false)),
    () => cluster.switchOff("b"),
    () => cluster.put(pods, "a", readiness(true)),
    () => cluster.switchOff(),
    () => cluster.put(pods, "a", { metadata: { labels: { a: "b" } } }),
  ];
  for (const change of changes) {
    await time.advance(200);
    await change();
  }
  await time.advance(200);
  const [all, one] = sources;
  equal([799, 800].map((ms) => all?.troubleSince(startMs + ms)), ["too few ready pods", null]);
  equal(one?.count, 12);
  for (const source of sources) await source.stop();
  await time.advance(200);
  const results = await Promise.all(sources.map((source) => source.finish()));
  equal(results.map(({ requests }) => requests.map(({ error }) => error === "" ? "." : "x").join("")), [
    "..xxxxxx....",
    "....xx......",
  ]);
  const { counts, isRolledOut } = results[0]?.replicas ?? {};
  equal([counts?.map(({ ready }) => ready), isRolledOut], [[2, 1, 0, 1, 2], true]);
});
