import assert from "node:assert/strict";
import type { CoreV1Event } from "../../../api/gen/types.ts";
import { events } from "../../../api/resources.ts";
import { formatTime } from "../../../api/time.ts";
import { createFakeApi } from "../../../client/testing.ts";
import { createWorld } from "../../../platform/sim/mod.ts";
import type { TimelineEvent } from "../recording/rows.ts";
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
