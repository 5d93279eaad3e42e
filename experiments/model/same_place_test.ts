import assert from "node:assert/strict";
import type { PodSpec } from "../../api/gen/types.ts";
import { node, objectOf, requesting, zoneLabel } from "../../tests/kit/objects.ts";
import { isKeptOff, placesAlike } from "./same_place.ts";

Deno.test("placesAlike() ignores images, and labels only for a Job", () => {
  const isAlike = (kind: string, spec: PodSpec, labels = {}) => {
    const withTemplate = (template: object) =>
      objectOf(kind === "Job" ? "batch/v1" : "apps/v1", kind, "a", { spec: { template } });
    return placesAlike(withTemplate({ spec: requesting(1) }), withTemplate({ metadata: { labels }, spec }));
  };
  const containers = requesting(1).containers.map((each) => ({ ...each, image: "next" }));
  assert.equal(isAlike("Deployment", { containers }), true);
  assert.equal(isAlike("Deployment", requesting(2)), false);
  assert.equal(isAlike("Deployment", requesting(1, { priorityClassName: "high" })), false);
  assert.deepEqual(["Deployment", "Job"].map((kind) => isAlike(kind, requesting(1), { a: "b" })), [false, true]);
});

Deno.test("isKeptOff() holds for a cordon, a taint or a label that the scheduler would respect", () => {
  const cordoned = node("n", { spec: { unschedulable: true } });
  const tainted = (effect: string) => node("n", { spec: { taints: [{ key: "a", effect }] } });
  const nodes = [undefined, node("n"), cordoned, tainted("NoSchedule"), tainted("PreferNoSchedule")];
  const keptOff = (spec: Partial<PodSpec>) =>
    nodes.map((each) => Number(isKeptOff({ spec: requesting(1, spec) }, each))).join("");
  assert.equal(keptOff({}), "00110");
  assert.equal(keptOff({ tolerations: [{ operator: "Exists" }] }), "00000");
  assert.equal(keptOff({ nodeName: "n" }), "00000");
  assert.equal(keptOff({ nodeSelector: { [zoneLabel]: "b" } }), "01111");
});
