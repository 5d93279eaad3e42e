import assert from "node:assert/strict";
import { allDown, app, fixture, lossOf, service } from "../testing.ts";
import { unexplainedDiagnosis } from "./unexplained.ts";

Deno.test("unexplainedDiagnosis() is an error that states the fact", async () => {
  const web = await fixture([app(), service()]);
  for (
    const [damage, fact] of [
      [web.damage("down", allDown), /0 of 2 ready pods/],
      [web.damage("short", { after: 1 }), /stays at 1 of 2 .*no reason is known/],
      [web.damage("stuck", { loss: lossOf("webhook") }), /do not return/],
      [web.damage("not evicted", {}, web.refusal("unknown")), /web-0 from n0/],
      [web.damage("failed requests", {}, { failure: "other" }), /web fail \(other\)/],
      [web.damage("killed"), /killed/],
    ] as const
  ) {
    assert.equal(unexplainedDiagnosis(damage).severity, "error");
    assert.match(unexplainedDiagnosis(damage).explanation, fact);
  }
});
