import assert from "node:assert/strict";
import fc from "fast-check";
import { splitList } from "./list_text.ts";

const awkward = fc.string({ unit: fc.constantFrom('"', "\\", "{", "}", "[", "]", ",", "\n", '"items":[{', "a") });
const item = fc.record({ name: awkward, items: fc.array(fc.record({ text: awkward }), { maxLength: 2 }) });

Deno.test("splitList() finds the items of JSON in any layout, whatever their strings hold", () => {
  const layout = fc.constantFrom("", "  ", "\t");
  fc.assert(
    fc.property(fc.array(item, { minLength: 1 }), item, layout, (items, metadata, indent) => {
      const list = splitList(JSON.stringify({ metadata, items, kind: "List" }, null, indent));
      assert.equal(JSON.stringify(list?.items.map((each) => each.parse())), JSON.stringify(items));
      const rest = JSON.stringify(JSON.parse(list?.withoutItems ?? ""));
      assert.equal(rest, JSON.stringify({ metadata, items: [], kind: "List" }));
    }),
    { seed: 1 },
  );
});

Deno.test("splitList() leaves JSON whole that is cut off, or whose first item is no object", () => {
  assert.equal(splitList('{"items":[{"a":1},{"a":"'), null);
  assert.equal(splitList('{"items":[1,{"a":1}]}'), null);
});
