import assert from "node:assert/strict";
import { nodes } from "../../api/resources.ts";
import { type Fault, noFaults } from "../../cluster/host/faults/mod.ts";
import { zoneLabel } from "../../tests/kit/objects.ts";
import type { Timeline } from "../engine/observers/timeline.ts";
import { faultWith, ScriptedCluster } from "../engine/run/testing.ts";
import { Narrator } from "./narrator.ts";
import { narrateFaults } from "./story_faults.ts";
import { accountOf } from "./testing.ts";

Deno.test("a healed zone is said to be still affected at its nodes, or else at its components", async () => {
  using cluster = await ScriptedCluster.start();
  const { view, subject } = cluster;
  await cluster.put(nodes, "n", { metadata: { labels: { [zoneLabel]: "zone-a" } } });
  const instances = [{ name: "store-0", kind: "store", number: 0, worker: null }, {
    name: "kubelet-n",
    kind: "kubelet",
    number: 0,
    worker: { node: "n" },
  }];
  Object.assign(subject.cluster, { spec: { zones: 1 }, instances });
  const on = (target: string) => faultWith({ verb: "delay", targets: [target] });
  const cases: [ended: string, remaining: Fault[], line: string][] = [
    ["zone-a", [on("elsewhere")], "healed zone-a"],
    ["zone-a", [on("store-0")], "partlyHealed zone-a store-0"],
    ["zone-a", [on("store-0"), on("n")], "partlyHealed zone-a n"],
    [
      "zone-a",
      [faultWith({ outages: [{ scope: "component", name: "store-0", state: "down" }] })],
      "partlyHealed zone-a store-0",
    ],
    ["n", [on("zone-a")], "partlyHealed n n"],
  ];
  for (const [ended, remaining, line] of cases) {
    const narrator = new Narrator();
    const events: string[] = [];
    // The cast is safe, because the timeline is only added to.
    const timeline = { add: (event: string) => events.push(event) } as unknown as Timeline;
    for (const faults of [[on(ended), ...remaining], remaining]) {
      view.faults = { ...noFaults, version: view.faults.version + 1, faults };
      narrateFaults(subject, { view, timeline, narrator });
    }
    assert.deepEqual([accountOf(narrator).at(-1), events.at(-1)], [line, "healed"]);
  }
});
