import assert from "node:assert/strict";
import type { Node } from "../../../api/gen/types.ts";
import { hollowNodeLabel } from "../../../api/simulated.ts";
import { diskLabel, otherMachineLabel } from "../../../api/volume_binding.ts";
import { chooseMachine, findVolumeServerNode, formatHandle, isMachineGone, parseHandle } from "./machines.ts";

function node(name: string, keys: string[], status = "True"): Node {
  const labels = Object.fromEntries(keys.map((key) => [key, "true"]));
  return { metadata: { name, labels }, status: { conditions: [{ type: "Ready", status }] } };
}
const joined = [diskLabel, otherMachineLabel];
const first = node("first", [diskLabel]);
const others = [
  node("a", joined),
  node("b", joined),
  node("down", joined, "False"),
  node("diskless", [otherMachineLabel]),
];

Deno.test("a volume goes to the selected node's machine, else to the first, else to any that serves volumes", () => {
  const choices = (nodes: Node[], runsOnFirst: boolean, selected?: string) =>
    Array.from({ length: 20 }, (_, i) => chooseMachine(`uid-${i}`, selected, { nodes, runsOnFirst }));
  assert.deepEqual(new Set(choices(others, true, "b")), new Set(["b"]));
  assert.deepEqual(new Set(choices(others, true)), new Set([""]));
  assert.deepEqual(new Set(choices([...others, first], false)), new Set([""]));
  assert.deepEqual(new Set(choices([], false)), new Set([""]));
  assert.deepEqual(new Set(choices(others, false)), new Set(["a", "b"]));
  assert.deepEqual(choices(others.toReversed(), false), choices(others, false));
});

Deno.test("a machine serves volumes through a ready node with a disk, and is gone when it has no real node", () => {
  const nodes = [...others, node("hollow", [hollowNodeLabel])];
  const machines = ["", "b", "down", "diskless", "absent"];
  assert.deepEqual(machines.filter((each) => findVolumeServerNode(each, nodes)), ["b"]);
  assert.deepEqual(machines.filter((each) => isMachineGone(each, nodes)), ["", "absent"]);
});

Deno.test("a volume handle names its machine unless that is the first", () => {
  for (const [text, machine] of Object.entries({ v: "", "v@b": "b" })) {
    assert.equal(formatHandle({ name: "v", machine }), text);
    assert.deepEqual(parseHandle(text), { name: "v", machine });
  }
});
