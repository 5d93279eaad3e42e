import { deepStrictEqual as equal } from "node:assert/strict";
import type { Fault } from "../../../cluster/host/faults/mod.ts";
import { timersOf } from "../../../cluster/model/mod.ts";
import { Timeline } from "../observers/timeline.ts";
import { ScriptedCluster } from "../run/testing.ts";
import { preparePowerLoss } from "./power_loss.ts";

Deno.test("only nodes that are switched off lose data, and the timeline names the largest loss first", async () => {
  using cluster = await ScriptedCluster.start();
  const { subject, view, time } = cluster;
  const files = [{ path: "small", bytes: 1, ageMs: 500 }, { path: "large", bytes: 9, ageMs: 2_000 }];
  const prepareLoss = async (seeds: ReadonlyMap<string, number>) => async () =>
    [...seeds.keys()].map((name) => ({ name, podUids: [], files: name === "idle" ? [] : files }));
  Object.assign(subject.cluster, { volumePower: { prepareLoss } });
  const outages = ([["busy", "off"], ["idle", "off"], ["frozen", "paused"]] as const).map(([name, state]) => ({
    scope: "node" as const,
    name,
    state,
  }));
  const fault: Fault = { owner: "run", verb: "kill", targets: [], lines: [], outages };
  const timeline = new Timeline(view, timersOf("fast"), time, { systemObjects: "none" });
  const noteLosses = await preparePowerLoss([fault], 0, { subject, view, timeline });
  await noteLosses();
  equal(timeline.events.map(({ object, cause }) => `${object} ${cause}`), [
    'persistentvolume/busy lost unsynced data in "large" (9 B, up to 2.0 s old), "small" (1 B, up to 0.5 s old)',
  ]);
});
