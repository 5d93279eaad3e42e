import { deepStrictEqual as equal, match, rejects } from "node:assert/strict";
import { nodes, pods, statefulSets } from "../../../api/resources.ts";
import { timersOf } from "../../../cluster/model/mod.ts";
import type { Action, ObjectName, Traffic } from "../experiment_file/types.ts";
import { clientLabel } from "../observers/cluster_view.ts";
import { Timeline } from "../observers/timeline.ts";
import { readiness, ScriptedCluster } from "../run/testing.ts";
import { StepRunner } from "./steps.ts";

const named = (resource: ObjectName["resource"], name: string) => ({ resource, namespace: "default", name });
const db = named("statefulsets", "db");

/** The StatefulSet db has the ready pods db-0 and db-1, on the nodes n0 and n1. */
async function start(...kinds: Traffic["kind"][]) {
  const cluster = await ScriptedCluster.start();
  const { subject, view, time } = cluster;
  const status = { observedGeneration: 9, replicas: 2, availableReplicas: 2, updatedReplicas: 2 };
  await cluster.put(statefulSets, "db", { spec: { replicas: 2 }, status });
  const metadata = { labels: { app: "db" }, ownerReferences: [{ controller: true, uid: view.get(db)?.metadata?.uid }] };
  const endpoints = [];
  for (const i of [0, 1]) {
    await cluster.put(nodes, `n${i}`, readiness(true));
    endpoints.push(await cluster.putServer(`db-${i}`, `10.0.0.${i}`, `n${i}`));
    await cluster.put(pods, `db-${i}`, { metadata, ...readiness(true) });
  }
  const timeline = new Timeline(view, timersOf("fast"), time, { systemObjects: "none" });
  // The cast is safe, because these steps read only the kind of the traffic.
  const traffic = kinds.map((kind) => ({ kind }) as Traffic);
  const containers = { startMs: 0, stopMs: 0 };
  const runner = new StepRunner({ subject, view, timeline, containers, traffic, signal: new AbortController().signal });
  const run = (action: Action) => runner.run({ ...action, line: 1, text: action.kind });
  const wait = (object: ObjectName, replicas?: number) =>
    cluster.outcomeOf(run({ kind: "wait", object, timeoutMs: 2_000, replicas }), 3_000);
  return { cluster, endpoints, timeline, runner, run, wait, [Symbol.dispose]: () => cluster[Symbol.dispose]() };
}

Deno.test("wait ends when its object has been ready for a second, with as many pods as the step asks for", async () => {
  using world = await start();
  equal(await world.wait(db, 2), "1000 ms: ok");
  match(await world.wait(db, 3), /statefulset\/db is not ready after 2s$/);
  match(await world.wait(named("deployments", "db")), /: it does not exist$/);
});

Deno.test("wait trusts no status of a node that is off, nor of its pods", async () => {
  using world = await start();
  const { cluster, endpoints: [first = { addresses: [] }, second = first] } = world;
  await cluster.putService("db");
  const service = named("services", "db");
  match(await world.wait(service), /not ready/);
  await cluster.putEndpoints("db", [first, second]);
  match(await world.wait(service), /ok$/);
  cluster.switchOff("n1");
  for (const object of [db, service, named("nodes", "n1")]) match(await world.wait(object), /not ready/);
  await cluster.putEndpoints("db", [first, { ...second, conditions: { ready: false } }]);
  for (const object of [service, named("nodes", "n0")]) match(await world.wait(object), /ok$/);
});

Deno.test("a wait that fails names the pod that is not ready, or an update that waits for deletions", async () => {
  using world = await start();
  const { cluster } = world;
  await cluster.put(statefulSets, "db", { spec: { updateStrategy: { type: "OnDelete" } } });
  match(await world.wait(db, 3), /after 2s$/);
  await cluster.put(statefulSets, "db", { status: { updatedReplicas: 1 } });
  match(await world.wait(db), /its update strategy is OnDelete/);
  const initContainerStatuses = [{ name: "init", state: { waiting: { reason: "ErrImagePull" } } }];
  await cluster.put(pods, "db-1", { status: { ...readiness(false).status, initContainerStatuses } });
  match(await world.wait(db), /: pod\/db-1: ErrImagePull$/);
});

Deno.test("delete spares client pods, and one-of/ also those that are ending", async () => {
  using world = await start();
  const { cluster, timeline } = world;
  const labels = { app: "web" };
  await cluster.put(pods, "web/client", { metadata: { labels: { ...labels, [clientLabel]: "a" } } });
  await cluster.put(pods, "web/done", { metadata: { labels }, status: { phase: "Succeeded" } });
  await cluster.put(pods, "web/going", { metadata: { labels, deletionTimestamp: "2026-01-01T00:00:00Z" } });
  const remove = (isOne: boolean) =>
    world.run({ kind: "delete", pods: { namespace: "web", labelSelector: "app=web", isOne } });
  await rejects(remove(true), /No pod in namespace "web" matches app=web/);
  await cluster.put(pods, "web/a", { metadata: { labels } });
  await remove(false);
  await world.run({ kind: "delete", object: db });
  equal(timeline.events.filter(({ event }) => event === "step").map(({ cause }) => cause), [
    "pod/web/done, pod/web/going, pod/web/a",
    "pod/db-0",
  ]);
  await rejects(world.run({ kind: "delete", object: named("pods", "absent") }), /not found/);
});

Deno.test("the objects that steps change are noted only for a run with a client pod", async () => {
  for (const [kinds, expected] of [[["api"], []], [["api", "pod"], ["1 db", "2 db", "3 db-0"]]] as const) {
    using world = await start(...kinds);
    await world.wait(db);
    await world.run({ kind: "scale", object: db, replicas: 2 });
    await world.run({ kind: "restart", object: db });
    await world.run({ kind: "delete", object: db });
    equal([...world.runner.hits].map(([row, [side]]) => `${row} ${side?.objects[0]?.metadata?.name}`), expected);
  }
});
