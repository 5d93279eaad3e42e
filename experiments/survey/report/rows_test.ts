import assert from "node:assert/strict";
import { fixture, lossOf } from "../testing.ts";
import { markedImpact, triedLossOf } from "./rows.ts";
import { impact, loss } from "./testing.ts";

Deno.test("a tried loss says whether it was in a rollout or in the worst placement", () => {
  for (const marks of [{}, { isInRollout: true }, { isWorstPlacement: true }] as const) {
    const trial = { loss: lossOf("node", marks), evidence: [], damages: [], placed: [] };
    assert.deepEqual(triedLossOf(trial), loss("node", { place: "n0", ...marks }));
  }
});

Deno.test("an impact is an estimate only if it has an outage whose times are estimated", async () => {
  const web = await fixture();
  for (
    const [lowest, isEstimate, expected] of [[0, true, true], [0, false, undefined], [1, true, undefined]] as const
  ) {
    const times = { downMs: 1, requests: [], hasStoppedPod: false, isEstimate };
    assert.equal(markedImpact(impact({ lowest }), web.evidence({ times })).isEstimate, expected);
  }
});
