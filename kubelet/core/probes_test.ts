import { deepStrictEqual as deepEqual } from "node:assert/strict";
import { createProbe, type ProbeKind, recordProbeResult, shouldEmitFailureEvent } from "./probes.ts";

Deno.test("shouldEmitFailureEvent() suppresses early startup probe failure Events only for pods annotated as quiet", () => {
  const events = (kind: ProbeKind, isQuiet: boolean) => {
    const probe = createProbe(kind, { failureThreshold: 6 }, 0);
    return [1, 2, 3, 4].filter(() => {
      const isWorth = shouldEmitFailureEvent(probe, isQuiet);
      recordProbeResult(probe, false);
      return isWorth;
    });
  };
  deepEqual(events("startup", true), [3, 4]);
  deepEqual(events("startup", false), [1, 2, 3, 4]);
  deepEqual(events("liveness", true), [1, 2, 3, 4]);
});
