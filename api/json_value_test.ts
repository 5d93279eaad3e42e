import { strictEqual as equal } from "node:assert/strict";
import fc from "fast-check";
import { clone, equalJson, isRecord, type Json, setOwnProperty } from "./json_value.ts";

/** Names that every object inherits something under are fields like others. */
const name = fc.oneof(fc.constantFrom("a", "b", "constructor", "toString", "__proto__"), fc.string({ maxLength: 2 }));

const value: fc.Arbitrary<unknown> = fc.letrec((tie) => ({
  value: fc.oneof(
    { maxDepth: 3 },
    fc.constantFrom(null, undefined, true, false, 0, 1, "", "x"),
    fc.array(tie("value"), { maxLength: 3 }).map((list) => list.map((item) => item ?? null)),
    fc.array(fc.tuple(name, tie("value")), { maxLength: 4 }).map(objectOf),
  ),
})).value;

function objectOf(fields: readonly (readonly [string, unknown])[]): Json {
  const object: Json = {};
  for (const [key, item] of fields) setOwnProperty(object, key, item);
  return object;
}

/** One text for all that are equal: fields sorted, absent ones left out. */
function canonical(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(canonical).join()}]`;
  if (!isRecord(value)) return JSON.stringify(value) ?? "absent";
  const fields = Object.entries(value).filter(([, item]) => item !== undefined).sort(([a], [b]) => a < b ? -1 : 1);
  return `{${fields.map(([key, item]) => `${JSON.stringify(key)}:${canonical(item)}`).join()}}`;
}

function reversed(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(reversed);
  return isRecord(value) ? objectOf(Object.entries(value).reverse().map(([key, it]) => [key, reversed(it)])) : value;
}

Deno.test("equalJson() agrees with comparing key-sorted JSON text, for any field names", () => {
  fc.assert(
    fc.property(value, value, (a, b) => {
      equal(equalJson(a, b), canonical(a) === canonical(b));
      equal(equalJson(a, reversed(clone(a))), true);
    }),
    { numRuns: 2000, seed: 1 },
  );
  equal(equalJson({}, { constructor: 1 }), false);
});
