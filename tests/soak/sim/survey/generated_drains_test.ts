/** Arithmetic says whether an evicted pod lacks room, or a rule bars it from every node that is left. */
import assert from "node:assert/strict";
import fc from "fast-check";
import { app, disk, withDisk } from "../../../../experiments/survey/testing.ts";
import { apart, hostLabel, node, zoneLabel } from "../../../kit/objects.ts";
import { numberVariable } from "../../../kit/seeds.ts";
import { surveyOf } from "../../../sim/survey/manifests.ts";

const drains = fc.record({
  rule: fc.constantFrom("volume", "anti-affinity"),
  others: fc.array(fc.record({ isBarred: fc.boolean(), isFull: fc.boolean() }), { minLength: 1, maxLength: 3 }),
});

Deno.test("a survey says 'no room' exactly if a node would take the pod if it had room", async () => {
  const property = fc.asyncProperty(drains, async ({ rule, others }) => {
    const isVolume = rule === "volume";
    const nodes = others.map(({ isBarred, isFull }, i) =>
      node(`n${i + 1}`, { zone: isBarred && isVolume ? "b" : "a", cpu: isFull ? 3 : 8 })
    );
    const hosts = others.flatMap(({ isBarred }, i) => isBarred && !isVolume ? [`n${i + 1}`] : []);
    const term = { matchExpressions: [{ key: zoneLabel, operator: "In", values: ["a"] }] };
    const dump = [
      node("n0"),
      node("tainted", { spec: { taints: [{ key: "pool", effect: "NoSchedule" }] } }),
      ...nodes,
      ...disk("ReadWriteOnce", { nodeAffinity: { required: { nodeSelectorTerms: [term] } } }),
      ...app({ on: ["n0"], cpu: 4, ...isVolume ? withDisk : { pod: apart("rival", hostLabel) } }),
      ...app({ name: "rival", on: hosts }),
    ];
    const { findings } = await surveyOf([], { dump, only: ["drain", "n0", "deployment/web"] });
    const allowed = others.filter(({ isBarred }) => !isBarred);
    const byRule = isVolume ? "warning: volume blocks" : "warning: spread blocks";
    assert.deepEqual(
      findings.filter(({ damage }) => damage === "short").map(({ severity, cause }) => `${severity}: ${cause}`),
      allowed.length === 0 ? [byRule] : allowed.every(({ isFull }) => isFull) ? ["error: no room"] : [],
    );
  });
  await fc.assert(property, { seed: 1, numRuns: numberVariable("SURVEY_CASES", 24), endOnFailure: true });
});
