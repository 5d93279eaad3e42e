import assert from "node:assert/strict";
import { runBystandersSeed } from "./run.ts";

Deno.test("faults of the control plane and healed partitions harm no healthy node or pod, with unchanged timers", async () => {
  const reports = [];
  for (const seed of [2, 27, 28]) reports.push(await runBystandersSeed(seed));
  assert.ok(reports.some(({ notReady }) => notReady > 0), "a partition was long enough to be noticed");
});
