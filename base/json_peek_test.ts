import assert from "node:assert/strict";
import fc from "fast-check";
import { concatBytes, fromUtf8, utf8 } from "./bytes.ts";
import { peek, peekText, slicesWithoutMember } from "./json_peek.ts";

Deno.test("reading one field from JSON bytes without a full parse agrees with JSON.parse, even if names repeat elsewhere", () => {
  const name = fc.constantFrom("a", "b", "a", "b", "ab", '"a":{', "}", "]", ",", "\\", "é");
  const value = fc.oneof(name, fc.anything({ key: name, values: [name, fc.nat()], maxDepth: 3 }));
  let found = 0;
  fc.assert(
    fc.property(fc.dictionary(name, fc.oneof(value, fc.dictionary(name, value))), (object) => {
      const text = JSON.stringify(object);
      const wanted: unknown = JSON.parse(text).a?.b;
      if (typeof wanted === "string") found++;
      assert.equal(peekText(utf8(text), ["a", "b"]), typeof wanted === "string" ? wanted : "");
      assert.deepEqual(peek(utf8(text), ["a", "b"]), wanted);
      const rest = JSON.parse(text);
      delete rest.a?.b;
      assert.equal(fromUtf8(concatBytes(slicesWithoutMember(utf8(text), ["a", "b"]))), JSON.stringify(rest));
    }),
    { seed: 1, numRuns: 500 },
  );
  assert.ok(found > 20);
});
