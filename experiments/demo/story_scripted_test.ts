/** These tests run a `Story` on a scripted cluster, whereas story_test.ts plays the tour in a full simulation. */
import assert from "node:assert/strict";
import { horizontalPodAutoscalers, nodes, pods } from "../../api/resources.ts";
import { noFaults } from "../../cluster/host/faults/mod.ts";
import { readiness, ScriptedCluster } from "../engine/run/testing.ts";
import { Story } from "./story.ts";

/** Begins a story one second after its cluster. @param recorded gets the time of each event */
async function storyOn(cluster: ScriptedCluster, recorded: number[] = []): Promise<Story> {
  Object.assign(cluster.subject, {
    cluster: { spec: { timers: "upstream" }, instances: [], states: async () => [] },
    changeFaults: async () => ({ table: noFaults }),
  });
  await cluster.time.advance(1_000);
  const story = new Story(cluster.subject, { requests() {}, event: ({ atMs }) => recorded.push(atMs) });
  assert.deepEqual(await cluster.outcomeOf(story.start(), 0), "0 ms: ok");
  return story;
}

Deno.test("a workload is autoscaled if one autoscaler has its namespace, its kind and its name", async () => {
  using cluster = await ScriptedCluster.start();
  for (const name of ["web", "api"]) {
    await cluster.put(horizontalPodAutoscalers, name, { spec: { scaleTargetRef: { kind: "Deployment", name } } });
  }
  await using story = await storyOn(cluster);
  const web = { resource: "deployments", namespace: "default", name: "web" } as const;
  const changes = [{}, { name: "db" }, { namespace: "shop" }, { resource: "statefulsets" }] as const;
  assert.deepEqual(changes.map((each) => story.isAutoscaled({ ...web, ...each })), [true, false, false, false]);
});

Deno.test("recorded events count from the story's start, and Kubernetes's timers are not called shortened", async () => {
  using cluster = await ScriptedCluster.start();
  await cluster.put(nodes, "a", readiness(true));
  const recorded: number[] = [];
  await using story = await storyOn(cluster, recorded);
  await cluster.time.advance(500);
  await cluster.put(nodes, "a", readiness(false));
  assert.deepEqual([recorded, story.stage().shortened], [[500], undefined]);
});

const waits: [what: string, incident: (uid: string) => object, ms: number][] = [
  ["the eviction from a silent node", () => ({ silentNode: { name: "a", silentMs: 50_000 } }), 12_000],
  ["a new pod", (uid) => ({ newPods: new Map([[uid, false]]) }), 120_000],
];

for (const [what, incidentWith, ms] of waits) {
  Deno.test(`a summary waits ${ms / 1_000} s for ${what}`, async () => {
    using cluster = await ScriptedCluster.start();
    for (const name of ["old", "new"]) await cluster.put(pods, name, {});
    await using story = await storyOn(cluster);
    Object.assign(
      story.narrator.disturb(cluster.time.monotonic()),
      incidentWith(story.view.pods.get("default/new")?.metadata?.uid ?? ""),
    );
    await cluster.time.advance(ms - 1);
    assert.notEqual(story.narrator.incident, null);
    await cluster.time.advance(1);
    assert.deepEqual(story.narrator.incident, null);
  });
}
