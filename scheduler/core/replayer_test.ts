import assert from "node:assert/strict";
import type { PodSpec } from "../../api/gen/types.ts";
import { createFastEvaluator } from "../hot/evaluator.ts";
import { defaultProfile } from "../plugins/mod.ts";
import { node, pod } from "../testing.ts";
import { Replayer } from "./replayer.ts";
import { Snapshot } from "./snapshot.ts";

/** The replay has one node, which holds one pod. */
function setUp() {
  const snapshot = new Snapshot();
  snapshot.setNode(node("only"));
  const replayer = new Replayer(snapshot, [createFastEvaluator(defaultProfile)], 1);
  return {
    set: (name: string, spec: Partial<PodSpec> = {}, phase = "Pending") =>
      replayer.setPod(pod(name, { requests: { cpu: "3" }, spec, phase })),
    finish() {
      replayer.finish();
      return [...replayer.outcomes.values()].map(({ pod, was, would }) => [pod, was, would]);
    },
    reasonOf: (name: string) => replayer.outcomes.get(`uid-default-${name}`)?.reason ?? "",
  };
}

Deno.test("a replay decides pods in the order of their binds, and frees a node when its pod has ended", () => {
  const { set, finish, reasonOf } = setUp();
  for (const name of ["third", "second", "first"]) set(name);
  set("first", { nodeName: "x" });
  set("second", { nodeName: "y" });
  set("first", { nodeName: "x" }, "Succeeded");
  // An update of a pod that found no node is not a new attempt.
  set("second", { nodeName: "y" }, "Running");
  set("third", { nodeName: "x" });
  assert.deepEqual(finish(), [
    ["default/first", "x", "only"],
    ["default/second", "y", null],
    ["default/third", "x", "only"],
  ]);
  assert.match(reasonOf("second"), /Insufficient cpu/);
});

Deno.test("a replay ends by trying the pods that were never bound, by priority, except gated ones", () => {
  const { set, finish, reasonOf } = setUp();
  set("low", { priority: 1 });
  set("high", { priority: 2 });
  set("gated", { priority: 3, schedulingGates: [{ name: "approval" }] });
  assert.deepEqual(finish(), [["default/gated", null, null], ["default/high", null, "only"], [
    "default/low",
    null,
    null,
  ]]);
  assert.match(reasonOf("gated"), /approval/);
});

Deno.test("a replay leaves another scheduler's pod on its node, and names a preemption without making it", () => {
  const { set, finish, reasonOf } = setUp();
  set("theirs", { schedulerName: "other" });
  set("theirs", { schedulerName: "other", nodeName: "only" });
  set("urgent", { priority: 1 });
  assert.deepEqual(finish(), [["default/urgent", null, null]]);
  assert.equal(reasonOf("urgent"), "it would preempt on only");
});
