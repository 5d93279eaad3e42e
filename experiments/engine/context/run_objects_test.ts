import assert from "node:assert/strict";
import { hostname } from "node:os";
import type { ObjectMeta } from "../../../api/meta.ts";
import { formatTime } from "../../../api/time.ts";
import { hostSystem } from "../../../cluster/system/mod.ts";
import { stubProperties } from "../../../cluster/testing.ts";
import { hasBeenKilled, runMetadata } from "./run_objects.ts";

const creationTimestamp = formatTime(0);
const dayMs = 24 * 3_600_000;

/** Returns the metadata of this process's run, with other words for its place or its PID. */
function metadataWith(other: { readonly place?: string; readonly pid?: number }): ObjectMeta {
  const annotations = Object.entries(runMetadata("a").annotations ?? {}).map(([key, text]) => {
    const [place, pid, startTime] = text.split(" ");
    return [key, `${other.place ?? place} ${other.pid ?? pid} ${startTime}`];
  });
  return { creationTimestamp, annotations: Object.fromEntries(annotations) };
}

/** No system gives out a PID this high. */
const absentPid = 2 ** 30;

Deno.test("a run counts as killed when its process is gone", () => {
  assert.equal(hasBeenKilled(metadataWith({}), 2 * dayMs), false);
  assert.equal(hasBeenKilled(metadataWith({ pid: absentPid }), 0), true);
});

Deno.test("a run in another container or on another machine of the same name counts as killed only after a day", () => {
  const elsewhere = metadataWith({ place: hostname(), pid: absentPid });
  assert.deepEqual([hasBeenKilled(elsewhere, dayMs), hasBeenKilled(elsewhere, dayMs + 1)], [false, true]);
});

Deno.test("a killed run is found without /proc, where the process table lacks commands", () => {
  using _table = stubProperties(hostSystem, { hasProcfs: false, processes: { identify: () => null } });
  assert.equal(hasBeenKilled(metadataWith({}), 0), false);
  assert.equal(hasBeenKilled(metadataWith({ pid: absentPid }), 0), true);
});
