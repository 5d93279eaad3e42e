import assert from "node:assert/strict";
import type { CoreV1Event } from "../../../api/gen/types.ts";
import { events } from "../../../api/resources.ts";
import { formatTime } from "../../../api/time.ts";
import { createFakeApi } from "../../../client/testing.ts";
import { createWorld } from "../../../platform/sim/mod.ts";
import type { TimelineEvent } from "../recording/rows.ts";
import { ScriptedCluster } from "../run/testing.ts";
import { withProbeKills } from "./probe_kills.ts";

Deno.test("withProbeKills() names the probe at the restarts that followed its kills, and at no other", async () => {
  const world = createWorld({ seed: 1 });
  const { platform } = world.host("here");
  const { client } = createFakeApi(platform);
  const { clock } = platform;
  const timeline = [1, 2, 3, 4, 5].map((n): TimelineEvent => ({
    atMs: clock.monotonic() + 10_000 * n,
    event: "started",
    object: "pod/db-0",
    cause: `container db, restart ${n}`,
  }));
  const named = await world.complete((async () => {
    await client.create<CoreV1Event>(events, {
      metadata: { name: "a", namespace: "default" },
      involvedObject: { namespace: "default", name: "db-0" },
      reason: "Killing",
      message: "Container db failed liveness probe, will be restarted",
      firstTimestamp: formatTime(clock.now() + 15_000),
      lastTimestamp: formatTime(clock.now() + 35_000),
      count: 3,
    });
    return await withProbeKills(timeline, 0, { client, platform });
  })());
  assert.deepEqual(named.map(({ cause }) => cause.endsWith("its liveness probe")), [false, true, true, true, false]);
});

Deno.test("a repeated kill explains the restarts between its first and last time only if its count fits", async () => {
  using cluster = await ScriptedCluster.start();
  const startWallMs = cluster.time.now();
  await cluster.time.advance(5_000);
  const restart = (atMs: number): TimelineEvent => ({
    atMs,
    event: "started",
    object: "pod/db",
    cause: "container db, restart 1",
  });
  const others = [{ object: "pod/web" }, { cause: "container side, restart 1" }].map((fields) => ({
    ...restart(1_000),
    ...fields,
  }));
  const timeline = [...[1_000, 2_000, 3_000].map(restart), ...others].sort((a, b) => a.atMs - b.atMs);
  const cases: [count: number, sinceMs: number, explainedAtMs: number[]][] = [
    [3, 1_000, [1_000, 2_000, 3_000]],
    [2, 0, [1_000, 3_000]],
    [4, 1_001, [3_000]],
  ];
  for (const [count, sinceMs, expected] of cases) {
    await cluster.put(events, "kill", {
      involvedObject: { namespace: "default", name: "db" },
      reason: "Killing",
      message: "Container db failed startup probe",
      count,
      firstTimestamp: formatTime(startWallMs + 1_000),
      lastTimestamp: formatTime(startWallMs + 3_000),
    });
    const named = await withProbeKills(timeline, sinceMs, cluster.subject);
    assert.deepEqual(named.filter(({ cause }) => cause.endsWith("startup probe")).map(({ atMs }) => atMs), expected);
  }
});
