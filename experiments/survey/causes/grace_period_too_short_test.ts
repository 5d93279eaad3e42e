import assert from "node:assert/strict";
import { app, fixture, service } from "../testing.ts";
import { gracePeriodTooShort } from "./grace_period_too_short.ts";

Deno.test("gracePeriodTooShort claims a shutdown that outlasts the grace period, and not one that fills it", async () => {
  const stopping = (time: string) => fixture([app({ annotations: { "sauropod.dev/stop-time": time } }), service()]);
  const slow = await stopping("31s");
  assert.match(
    slow.claim(gracePeriodTooShort, "killed", {}, { container: { name: "c" } }),
    /^error.*needs 31 s.*Seconds 30\..*Seconds:61/,
  );
  assert.match(slow.claim(gracePeriodTooShort, "failed requests", {}, { failure: "stopped" }), /^error/);
  assert.equal(slow.claim(gracePeriodTooShort, "failed requests", {}, { failure: "starting" }), "");
  assert.equal((await stopping("30s")).claim(gracePeriodTooShort, "failed requests", {}, { failure: "stopped" }), "");
});
