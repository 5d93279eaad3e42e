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

Deno.test("a nomination displaces those of lower priority on its node, and no others", () => {
  const { view } = setUp();
  const nominations = [["lower", 1, "n"], ["elsewhere", 1, "m"], ["equal", 2, "n"], ["last", 2, "n"]] as const;
  for (const [uid, priority, node] of nominations) {
    view.nominate({ pod: podInfo(pod(uid, { uid, spec: { priority } })), node, victims: [] }, 0);
  }
  assert.deepEqual(nominations.map(([uid]) => view.snapshot.nominations.of(uid)?.node), [undefined, "m", "n", "n"]);
});

Deno.test("a pod's nominatedNodeName is followed, unless this scheduler has chosen victims for it", () => {
  const { view, waiting, uid } = setUp();
  const nominatedTo = (nominatedNodeName: string): Pod => ({ ...waiting, status: { nominatedNodeName } });
  const nominatedNode = () => view.snapshot.nominations.of(uid)?.node;
  view.setPod(undefined, nominatedTo("n"), 0);
  view.forgetEarlierTerms([nominatedTo("n")], 0);
  assert.equal(nominatedNode(), "n");
  view.setPod(nominatedTo("n"), waiting, 0);
  assert.equal(nominatedNode(), undefined);
  view.nominate({ pod: podInfo(waiting), node: "n", victims: ["victim"] }, 0);
  view.setPod(waiting, nominatedTo("m"), 0);
  assert.equal(nominatedNode(), "n");
});
