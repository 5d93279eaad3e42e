import assert from "node:assert/strict";
import type { RunRecording } from "../recording/rows.ts";
import { explain } from "./outage_reasons.ts";
import type { OutageEdge } from "./outages.ts";

Deno.test("a silent member of the store explains only an outage that began with its silence", () => {
  const silentMembers = [{ name: "store-1", fromMs: 1_000, toMs: 7_500 }];
  // The casts are safe, because `explain` reads only these members.
  const recording = {
    steps: [{ kind: "fault", atMs: 1_000 }],
    controlPlane: { processes: [], endings: [], withoutQuorum: [], withBadApiServer: [], silentMembers },
    setup: { system: "live" },
  } as unknown as RunRecording;
  const last = { dueMs: 4_900, latencyMs: 0 } as OutageEdge;
  const probe = { name: "write", intervalMs: 20, lateMs: 100 } as const;
  const ofOutageFrom = (fromMs: number) => explain({ fromMs, toMs: 4_900, share: 1 }, last, probe, recording);
  assert.match(ofOutageFrom(1_000).reason ?? "", /gave up on the silent store-1/);
  assert.deepEqual(ofOutageFrom(4_500), { reason: null, unexplainedMs: 400 });
});
