import { deepStrictEqual as equal } from "node:assert/strict";
import type { Pod, V2HorizontalPodAutoscaler } from "../../api/gen/types.ts";
import { nodes } from "../../api/resources.ts";
import { eventAt } from "../engine/report/testing.ts";
import { readiness, ScriptedCluster } from "../engine/run/testing.ts";
import { Narrator } from "./narrator.ts";
import { StoryEvents } from "./story_events.ts";
import { accountOf } from "./testing.ts";

async function start() {
  const cluster = await ScriptedCluster.start();
  await cluster.put(nodes, "silent", { status: { conditions: [{ type: "Ready", status: "Unknown" }] } });
  await cluster.put(nodes, "sick", readiness(false));
  await cluster.put(nodes, "well", readiness(true));
  const narrator = new Narrator();
  const events = new StoryEvents(cluster.view, narrator);
  return { cluster, narrator, events, [Symbol.dispose]: () => cluster[Symbol.dispose]() };
}

function podOn(nodeName: string, reason = ""): Pod {
  const conditions = [{ type: "DisruptionTarget", status: "True", reason }];
  return { metadata: { name: "p" }, spec: { nodeName, containers: [] }, status: { conditions } };
}

Deno.test("a node is NotReady by the word of its kubelet, or of the node controller after a silence", async () => {
  using story = await start();
  const { events, narrator } = story;
  events.node(eventAt(0, "Ready"), "well", 0);
  events.controllersTakenOver(0, "c");
  equal(narrator.incident === null, true);
  events.node(eventAt(9_000, "NotReady"), "sick", 2_000);
  events.node(eventAt(9_000, "NotReady"), "silent", undefined);
  events.node(eventAt(9_000, "NotReady"), "silent", 2_000);
  equal(accountOf(narrator).slice(2), [
    "notReady sick (kubelet)",
    "notReady silent (nodes)",
    "notReadyAfter silent 7 (nodes)",
  ]);
  events.pod(eventAt(10_000, "evicted"), podOn("sick", "DeletionByTaintManager"));
  events.pod(eventAt(11_000, "evicted"), podOn("silent", "EvictionByEvictionAPI"));
  events.pod(eventAt(12_000, "evicted"), podOn("silent", "DeletionByTaintManager"));
  equal(narrator.incident?.silentNode, { name: "silent", atMs: 9_000, silenceMs: 7_000, evictionMs: 3_000 });
});

Deno.test("a pod is made unready by the node controller only on a node that is not ready", async () => {
  using story = await start();
  for (const [i, node] of ["sick", "well", "absent"].entries()) {
    story.events.pod(eventAt(2_000 * i, "unready"), podOn(node));
  }
  equal(story.narrator.lines.map(({ actor }) => actor), ["nodes", "kubelet", "kubelet"]);
});

Deno.test("an incident waits for the user's new pods, but not for those of Jobs", async () => {
  using story = await start();
  const incident = story.narrator.disturb(0);
  for (const [uid, namespace] of [["Job", "a"], ["ReplicaSet", "a"], ["DaemonSet", "kube-system"]] as const) {
    const ownerReferences = [{ apiVersion: "", kind: uid, name: "w", uid: "", controller: true }];
    story.events.podCreated(0, { metadata: { uid, namespace, ownerReferences } });
  }
  equal([story.narrator.lines.length, [...incident.newPods]], [2, [["ReplicaSet", false]]]);
});

Deno.test("an autoscaler is told of only when it has just changed the number of pods", async () => {
  using story = await start();
  const at = (lastScaleTime: string, currentReplicas: number, desiredReplicas: number): V2HorizontalPodAutoscaler => ({
    spec: { maxReplicas: 9, scaleTargetRef: { kind: "Deployment", name: "web" } },
    status: { lastScaleTime, currentReplicas, desiredReplicas },
  });
  for (const now of [at("old", 1, 2), at("new", 2, 2), at("new", 2, 3), at("new", 3, 5)]) {
    story.events.autoscaler(0, at("old", 1, 1), now);
  }
  equal(accountOf(story.narrator), ["scaled web 3 (autoscaler)", "scaled web 5 (autoscaler)"]);
  equal(story.narrator.incident?.scalings.get("web"), { from: 2, to: 5 });
});

Deno.test("the time for which a Service lists a lost pod counts between two checks that both saw it", async () => {
  using story = await start();
  await story.cluster.putServer("p", "10.0.0.1", "silent");
  for (const [nowMs, pods] of [[100, ["p"]], [300, ["p"]], [700, ["p"]], [1_500, []]] as const) {
    const service = { namespace: "default", name: "web", pods, okRate: 0, failureRate: 0 };
    story.events.services(nowMs, [service], new Map([["silent", "off"]]));
  }
  equal(accountOf(story.narrator), ["listsLostPod web silent", "dropsLostPod web silent"]);
  equal(story.narrator.incident?.lostPodMs.get("web"), 600);
});
