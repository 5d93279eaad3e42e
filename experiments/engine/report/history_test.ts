import assert from "node:assert/strict";
import type { FaultTimeline } from "../analysis/failover.ts";
import type { RunResult } from "../analysis/run_result.ts";
import { historySections } from "./history.ts";

function fault(target: string, firstAckMs: number | null, firstProbeMs: number | null = null): FaultTimeline {
  return {
    target,
    newLeader: "store-9",
    lastAckMs: -2,
    notes: [{ member: "store-9", what: "starts an election", atMs: 150 }],
    firstTroubleMs: 0,
    newLeaderMs: 160,
    firstAckMs,
    watchesResumedMs: null,
    unavailableMs: null,
    firstProbeMs,
  };
}

/** Returns the sections of a run with only the fields that they read. */
function sectionsOf(faults: readonly FaultTimeline[], isProbed = false) {
  const failover = { faults, isProbed, latencyMs: { before: {}, during: {}, after: {} } };
  const fields: object = { variant: "", traffic: [{ name: "api", failover }] };
  return historySections({ runs: [fields as RunResult] });
}

Deno.test("the failover with the median gap is told in the order of time, and one without an end counts as longest", () => {
  const faults = [fault("slow", 400), fault("never", null), fault("fast", 170), fault("median", 300), fault("b", 200)];
  assert.deepEqual(sectionsOf(faults)[1], {
    title: "The median failover, of median",
    table: [
      ["after the fault", "event"],
      ["-2 ms", "the last write before the pause is acknowledged"],
      ["0 ms", "the first operation that fails or is late is due"],
      ["150 ms", "store-9 starts an election"],
      ["160 ms", "store-9 is seen to lead"],
      ["300 ms", "the first write is acknowledged"],
    ],
  });
  const probed = [fault("a", 1, 30), fault("b", 2, 10), fault("c", 3, 20)];
  assert.equal(sectionsOf(probed, true)[1]?.title, "The median failover, of c");
  assert.deepEqual(sectionsOf([]), []);
});
