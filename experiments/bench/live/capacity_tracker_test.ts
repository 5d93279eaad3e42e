import assert from "node:assert/strict";
import { node, pod } from "../../../scheduler/testing.ts";
import { CapacityTracker } from "./capacity_tracker.ts";

Deno.test("CapacityTracker detects a briefly overcommitted node, and a pod that changed nodes", () => {
  const tracker = new CapacityTracker();
  const on = (name: string, nodeName = "n") => pod(name, { requests: { cpu: "3" }, spec: { nodeName } });
  tracker.setNode(node("n"));
  tracker.bound(on("a"));
  tracker.bound(on("a"));
  tracker.deleted(on("a"));
  tracker.bound(on("b"));
  assert.equal(tracker.violations.length, 0);
  tracker.bound(on("c"));
  tracker.deleted(on("b"));
  tracker.bound(on("c", "m"));
  assert.deepEqual(tracker.violations, ["n has too little cpu for c", "c was bound to n and to m"]);
});

Deno.test("CapacityTracker accounts for pod resizes and node growth when it checks for overcommitted nodes", () => {
  const tracker = new CapacityTracker();
  const on = (name: string, cpu: string) => pod(name, { requests: { cpu }, spec: { nodeName: "n" } });
  const sized = (cpu: string) => ({ metadata: { name: "n" }, status: { capacity: { cpu, pods: "9" } } });
  tracker.setNode(sized("4"));
  for (const each of [on("a", "4"), on("a", "1"), on("b", "3")]) tracker.bound(each);
  tracker.setNode(sized("5"));
  for (const each of [on("c", "1"), on("d", "1")]) tracker.bound(each);
  assert.deepEqual(tracker.violations, ["n has too little cpu for d"]);
});
