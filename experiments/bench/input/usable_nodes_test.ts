import { deepStrictEqual as equal, match } from "node:assert/strict";
import type { Node } from "../../../api/gen/types.ts";
import { node } from "../../../tests/kit/objects.ts";
import type { PodKind } from "./trace_rows.ts";
import { UsableNodes } from "./usable_nodes.ts";

function tainted(key: string): Node {
  return node(key, { spec: { taints: [{ key, effect: "NoSchedule" }] } });
}

/** Each kind has one row, and only the fields that choose nodes. */
function remarksOn(nodes: readonly Node[], ...kinds: object[]): { notes: string[]; warnings: string[] } {
  const usable = new UsableNodes(nodes);
  // A kind without a row is no job.
  usable.capacityFor({ node: "absent" } as PodKind);
  for (const kind of kinds) usable.countRow(kind as PodKind);
  return usable.remarks();
}

Deno.test("taints that divide the nodes get a note, and idle nodes or jobs without a node get a warning", () => {
  const none = { notes: [], warnings: [] };
  equal([remarksOn([node("n")], {}), remarksOn([], {})], [none, none]);
  equal(remarksOn([node("n"), tainted("a")], {}, {}, { tolerations: [{ operator: "Exists" }] }), {
    notes: ["Taints keep the jobs of 2 rows off nodes: a:NoSchedule. A column tolerations can admit them."],
    warnings: [],
  });
  equal(remarksOn([node("n"), node("m")], { node: "n" }).warnings, [
    "Nodes that no job may use, but that count in the load and the utilisation: 1.",
  ]);
  for (const kind of [{ node: "m" }, { models: ["V100"] }, { others: { pods: 1, "example.com/fpga": 1 } }]) {
    match(`${remarksOn([node("n")], { others: { pods: 1 } }, kind).warnings}`, /^No node will do for 1 row,/);
  }
});

Deno.test("a remark names three taints, and a cordon is one", () => {
  const nodes = [node("n", { spec: { unschedulable: true } }), tainted("b"), tainted("c")];
  match(
    `${remarksOn(nodes, {}).warnings}`,
    /: node.kubernetes.io\/unschedulable:NoSchedule, b:NoSchedule, c:NoSchedule\. /,
  );
  match(`${remarksOn([...nodes, tainted("d")], {}).warnings}`, /c:NoSchedule and others\. /);
});
