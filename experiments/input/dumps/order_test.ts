import assert from "node:assert/strict";
import { objectOf } from "../../../tests/kit/objects.ts";
import { uncheckedInput } from "../testing.ts";
import { inKubectlOrder } from "./order.ts";

const node = objectOf("v1", "Node", "n");
const pending = objectOf("v1", "Pod", "a");
const bound = objectOf("v1", "Pod", "b", { spec: { nodeName: "n" } });
const custom = objectOf("a.example/v1", "Disk", "a", { spec: { nodeName: "n" } });
const ordered = (objects: object[]) => inKubectlOrder(uncheckedInput(objects).objects).map(({ object }) => object);

Deno.test("a dump is sorted by kind and name, with custom resources last", () => {
  assert.deepEqual(ordered([custom, bound, node, pending]), [node, pending, bound, custom]);
});

Deno.test("objects without a node or without a bound pod keep their order", () => {
  for (const objects of [[bound, pending], [custom, pending, node]]) assert.deepEqual(ordered(objects), objects);
});
