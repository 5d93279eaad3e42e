import assert from "node:assert/strict";
import { zonedNodes } from "../../tests/kit/objects.ts";
import { selectNodes } from "./node_selection.ts";

Deno.test("--without-nodes refuses an empty selector, and a list with one unknown name", () => {
  assert.deepEqual(selectNodes(["node/n0, n1"], zonedNodes(3)), new Set(["n0", "n1"]));
  assert.throws(() => selectNodes(["n0,n9"], zonedNodes(3)), /there is no node n9/);
  assert.throws(() => selectNodes([""], zonedNodes(3)), /needs a selector/);
});

Deno.test("the hint for a selector without a match lists twelve values", () => {
  assert.throws(() => selectNodes(["name=x"], zonedNodes(12)), { hint: /^name is (n\d+, ){11}n9$/ });
  assert.throws(() => selectNodes(["name=x"], zonedNodes(13)), { hint: /^name is (n\d+, ){11}n8 and others$/ });
});
