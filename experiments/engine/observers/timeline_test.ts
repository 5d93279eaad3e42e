import { deepStrictEqual as equal } from "node:assert/strict";
import { leases, nodes, pods } from "../../../api/resources.ts";
import { formatMicroTime } from "../../../api/time.ts";
import { timersOf } from "../../../cluster/model/mod.ts";
import { ScriptedCluster } from "../run/testing.ts";
import { Timeline } from "./timeline.ts";

function timelineOf({ view, time }: ScriptedCluster, systemObjects: "none" | "dependencies" | "all" = "none") {
  return new Timeline(view, timersOf("fast"), time, { systemObjects });
}

const condition = (type: string, status: string, message = "") => ({
  status: { conditions: [{ type, status, message }] },
});
const endpoint = (name: string, conditions = {}) => ({ addresses: [name], conditions });

Deno.test("of the system's objects, a timeline shows none, all, or the DNS and the API", async () => {
  using cluster = await ScriptedCluster.start();
  const timelines = (["none", "dependencies", "all"] as const).map((each) => timelineOf(cluster, each));
  const keys = ["web", "kubernetes", "kube-system/kube-dns", "kube-system/metrics"];
  for (const key of keys) await cluster.putEndpoints(key, [endpoint("a")]);
  const all = keys.map((key) => `service/${key}`);
  equal(timelines.map(({ events }) => events.map(({ object }) => object)), [all.slice(0, 1), all.slice(0, 3), all]);
});

Deno.test("a change of endpoints says why pods have left, and how many are ready", async () => {
  using cluster = await ScriptedCluster.start();
  const { events } = timelineOf(cluster);
  await cluster.putService("web", { selector: { app: "web" } });
  await cluster.put(pods, "c", {});
  const four = [..."abcd"].map((name) => endpoint(name));
  await cluster.putEndpoints("web", four);
  await cluster.putEndpoints("web", [
    endpoint("a", { ready: false }),
    endpoint("b", { ready: false, terminating: true }),
  ]);
  await cluster.putEndpoints("web", [endpoint("a"), endpoint("e", { serving: false })]);
  await cluster.putEndpoints("manual", four);
  await cluster.putEndpoints("manual", four.slice(3));
  equal(events.map(({ cause }) => cause), [
    "4 pods are ready; 4 ready",
    "a pod is unready, a pod is terminating, a pod is no longer listed, a pod is gone; 0 ready",
    "a pod is ready, a pod is published; 1 ready of 2 published",
    "its endpoints were rewritten with a, b, c, ...; 4 ready",
    "its endpoints were rewritten without a, b, c; 1 ready",
  ]);
});

Deno.test("each transition of a pod, a node or a Lease is one event, which an unrelated write does not repeat", async () => {
  using cluster = await ScriptedCluster.start();
  const { events } = timelineOf(cluster);
  const running = (containerID: string) => ({
    status: { containerStatuses: [{ name: "c", containerID, restartCount: 0, state: { running: {} } }] },
  });
  const taints = (...effects: string[]) => ({ spec: { taints: effects.map((effect) => ({ key: "k", effect })) } });
  const lease = (holderIdentity: string, renewTime: string, acquireTime = "1") => ({
    spec: { holderIdentity, renewTime, acquireTime },
  });
  const steps = [
    [nodes, "n", condition("Ready", "True"), "registered"],
    [pods, "p", condition("PodScheduled", "False", "no room"), "unschedulable"],
    [pods, "p", { spec: { nodeName: "n", containers: [] } }, "scheduled"],
    [pods, "p", running("1"), "started"],
    [pods, "p", condition("Ready", "True"), "Ready"],
    [pods, "p", condition("Ready", "False"), "unready"],
    [pods, "p", running("2"), "started"],
    [pods, "p", { metadata: { deletionTimestamp: "2026-01-01T00:00:00Z", finalizers: ["a"] } }, "terminating"],
    [leases, "kube-node-lease/n", lease("n", "1"), ""],
    [nodes, "n", condition("Ready", "Unknown"), "NotReady"],
    [nodes, "n", condition("Ready", "True"), "Ready"],
    [leases, "kube-node-lease/n", lease("n", "2"), ""],
    [leases, "kube-node-lease/n", lease("n", "3", "3"), ""],
    [nodes, "n", condition("Ready", "Unknown"), "last heartbeat,NotReady"],
    [nodes, "n", taints("NoSchedule"), ""],
    [nodes, "n", taints("NoSchedule", "NoExecute"), "tainted"],
    [leases, "operator", lease("a", "1"), ""],
    [leases, "operator", lease("a", "2"), ""],
    [leases, "operator", lease("", "3"), ""],
    [leases, "operator", lease("b", "4"), "last renewal,leader elected"],
    [leases, "operator", lease("b", "5", "5"), "last renewal,leader elected"],
  ] as const;
  for (const [i, [info, key, fields, expected]] of steps.entries()) {
    await cluster.put(info, key, fields);
    await cluster.put(info, key, { metadata: { labels: { step: `${i}` } } });
    equal(events.splice(0).map(({ event }) => event).join(), expected, `step ${i}`);
  }
});

Deno.test("a fault notes how long it took to be in effect, if that was over 100 ms", async () => {
  using cluster = await ScriptedCluster.start();
  const timeline = timelineOf(cluster);
  for (const [event, atMs] of [["fault", 0], ["step", 0], ["fault", 899], ["fault", 900]] as const) {
    timeline.add(event, "", "", atMs);
  }
  await cluster.time.advance(1_000);
  timeline.noteInEffect("fault", 1);
  equal(timeline.events.map(({ tookMs }) => tookMs), [undefined, undefined, 101, undefined]);
});

Deno.test("a leader's last renewal that a hung watch delivers late has its own time", async () => {
  using cluster = await ScriptedCluster.start();
  const { events } = timelineOf(cluster);
  const { clock } = cluster.time;
  const lease = (holderIdentity: string, ageMs: number) => ({
    spec: { holderIdentity, renewTime: formatMicroTime(clock.now() - ageMs), leaseDurationSeconds: 15 },
  });
  await cluster.put(leases, "operator", lease("a", 2_500));
  const seenAtMs = clock.monotonic();
  await cluster.put(leases, "operator", lease("b", 0));
  const atMs = events.find(({ event }) => event === "last renewal")?.atMs ?? NaN;
  equal(Math.round((seenAtMs - atMs) / 500), 5);
});
