import assert from "node:assert/strict";
import { node } from "../../tests/kit/objects.ts";
import { unreachable } from "../model/placement/hung_nodes.ts";
import { nodeRowsOf } from "./node_table.ts";
import { app, budget, examined } from "./testing.ts";

Deno.test("nodeRowsOf() says what blocks each node's drain, and what goes down with it", async () => {
  const objects = [
    app({ on: ["n0"] }),
    budget({ minAvailable: 1 }),
    app({ name: "bare", kind: "Pod", on: ["n1"] }),
    ...["Deployment", "DaemonSet", "Job"].map((kind) => app({ name: kind.toLowerCase(), kind, on: ["n2"] })),
    app({ name: "spread" }),
  ];
  const rows = nodeRowsOf((await examined(objects)).examination);
  assert.deepEqual(rows.map((each) => [each.canDrain, each.blockedBy, each.takesDown, each.drainTakesDown]), [
    [false, ["poddisruptionbudget/web"], ["deployment/web"], []],
    [false, ["pod/bare-0"], ["pod/bare-0"], []],
    [true, [], ["deployment/deployment"], ["deployment/deployment"]],
  ]);
});

Deno.test("nodeRowsOf() claims nothing about a loss that was not tried", async () => {
  const master = { ...node("n0"), metadata: { name: "n0", labels: { "node-role.kubernetes.io/control-plane": "" } } };
  assert.partialDeepStrictEqual(
    nodeRowsOf((await examined([master, unreachable(node("n1")), app()], ["n0"])).examination),
    [{ isReady: true, canDrain: true, isLossTried: true, losesControlPlane: true }, {
      isReady: false,
      canDrain: null,
      isLossTried: false,
      losesControlPlane: false,
    }],
  );
});

Deno.test("a node takes a Job down if its pod finds no room elsewhere", async () => {
  const objects = [node("n0"), node("n1", { cpu: 1 }), app({ kind: "Job", on: ["n0"], cpu: 2 })];
  const [row] = nodeRowsOf((await examined(objects, ["n0"])).examination);
  assert.deepEqual([row?.takesDown, row?.losesControlPlane], [["job/web"], false]);
});

Deno.test("a node does not take a Job down if one of its pods finds room elsewhere", async () => {
  const objects = [node("n0"), node("n1", { cpu: 2 }), app({ kind: "Job", on: ["n0", "n0"], cpu: 2 })];
  assert.deepEqual(nodeRowsOf((await examined(objects, ["n0"])).examination)[0]?.takesDown, []);
});

Deno.test("nodeRowsOf() marks the blockers that --only leaves out", async () => {
  const objects = [app({ on: ["n0"] }), budget({ minAvailable: 1 }), app({ name: "other" })];
  const outside = async (word: string) =>
    nodeRowsOf((await examined(objects, ["drain", word])).examination)[0]?.unjudgedBlockers;
  assert.deepEqual(await outside("deployment/other"), ["poddisruptionbudget/web"]);
  assert.equal(await outside("deployment/web"), undefined);
});
