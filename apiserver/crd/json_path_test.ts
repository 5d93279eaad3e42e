import assert from "node:assert/strict";
import { customPrinter } from "./columns.ts";
import { resolveFieldPath } from "./field_path.ts";
import { findAll, parseJsonPath, tryJsonPath } from "./json_path.ts";
import { compileSchema } from "./schema.ts";

Deno.test("JSONPath selects by field, index, slice, descent and each comparison", () => {
  const value = { "a.]": 7, list: [{ n: 1, s: "a", on: true }, { n: 2, s: "b", on: false }, { n: 10, s: "c" }] };
  const cases = {
    "$.list[-1].n": [10],
    ".list[3]": [],
    ".list[1:].n": [2, 10],
    ".list[:1].n": [1],
    ".list.*.n": [1, 2, 10],
    ".list[*].on": [true, false],
    "..n": [1, 2, 10],
    ".a\\.]": [7],
    "['a\\.]']": [7],
    '["a\\.]"]': [7],
  };
  for (const [path, found] of Object.entries(cases)) assert.deepEqual(findAll(parseJsonPath(path), value), found, path);
  const filters = {
    "n==2": [2],
    "n!=2": [1, 10],
    "n<2": [1],
    "n<=2": [1, 2],
    "n>2": [10],
    "n>=2": [2, 10],
    "n=='2'": [],
    "s<'b'": [1],
    "on": [1, 2],
    "on==true": [1],
    "on==false": [2],
  };
  for (const [filter, found] of Object.entries(filters)) {
    assert.deepEqual(findAll(parseJsonPath(`.list[?(@.${filter})].n`), value), found, filter);
  }
});

Deno.test("a JSONPath is refused if it is malformed, descends twice or exceeds 1024 characters", () => {
  const longest = ".a".repeat(512);
  assert.deepEqual(["a", ".a[", ".a[x]", "..a..b", `${longest}a`, longest].filter(tryJsonPath), [longest]);
});

Deno.test("a printer column shows only values that fit its type", () => {
  const types = ["string", "integer", "number", "boolean", "date"];
  const printer = customPrinter(types.map((type) => ({ name: type, type, jsonPath: ".spec" })));
  const cells = (spec: unknown) => printer.cells({ spec }, 5_000).slice(1);
  assert.deepEqual(cells(undefined), [null, null, null, null, null]);
  assert.deepEqual(cells(null), ["<no value>", null, null, null, null]);
  assert.deepEqual(cells(1.5), ["1.5", 1, 1.5, null, null]);
  assert.deepEqual(cells(7n), ["7", 7n, 7n, null, null]);
  assert.deepEqual(cells(false), ["false", null, null, false, null]);
  assert.deepEqual(cells("a"), ["a", null, null, null, "<invalid>"]);
  assert.equal(cells("1970-01-01T00:00:01Z")[4], "4s");
});

Deno.test("a field path resolves against properties and maps, with brackets only where they are allowed", () => {
  const schema = compileSchema(
    { properties: { a: {}, map: { additionalProperties: { properties: { b: {} } } } } },
    null,
  );
  const resolve = (text: string, brackets = true) => {
    const found = resolveFieldPath(text, schema, brackets);
    return "path" in found ? found.path : null;
  };
  assert.equal(resolve(".map['x.y'].b"), "map[x.y].b");
  assert.deepEqual([resolve(".a", false), resolve("['a']", false)], ["a", null]);
  for (const text of ["a", ".", ".b", ".a.b", ".map[x]", ".map['x'"]) assert.equal(resolve(text), null, text);
});
