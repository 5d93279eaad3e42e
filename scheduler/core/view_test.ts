import assert from "node:assert/strict";
import type { Pod } from "../../api/gen/types.ts";
import * as limits from "../limits.ts";
import { node, pod } from "../testing.ts";
import { podInfo } from "./node_info.ts";
import { SchedulingQueue } from "./queue.ts";
import { ClusterView } from "./view.ts";

function setUp() {
  const queue = new SchedulingQueue(limits, { gate: () => null, rank: () => 0, helps: () => true }, 0);
  const view = new ClusterView(queue, () => true, { unreadable: () => assert.fail() });
  view.setNode(undefined, node("n"), 0);
  const waiting = pod("p");
  const bound: Pod = { ...waiting, spec: { containers: [], ...waiting.spec, nodeName: "n" } };
  return { queue, view, waiting, bound, uid: waiting.metadata?.uid ?? "" };
}

Deno.test("a pod whose bind a restore has undone leaves its node and is queued again", () => {
  const { queue, view, waiting, bound, uid } = setUp();
  view.setPod(undefined, bound, 0);
  view.setPod(bound, waiting, 0);
  assert.equal(view.snapshot.placement(uid), undefined);
  assert.notEqual(queue.get(uid), undefined);
});

Deno.test("a new term drops a nomination of an earlier one that the pod's status does not show", () => {
  const { queue, view, waiting, uid } = setUp();
  view.setPod(undefined, waiting, 0);
  view.nominate({ pod: podInfo(waiting), node: "n", victims: ["victim"] }, 0);
  view.forgetEarlierTerms([waiting], 0);
  assert.equal(view.snapshot.nominations.of(uid), undefined);
  assert.notEqual(queue.get(uid), undefined);
});
