import assert from "node:assert/strict";
import { getPath } from "../../../../../api/json_value.ts";
import { pods } from "../../../../../api/resources.ts";
import { sorted } from "./listing.ts";

function sortedKeys(keys: readonly unknown[], isTable = false): unknown[] {
  const rows = keys.map((key) => ({
    info: pods,
    object: { kind: "Pod", ...key !== undefined && { key } },
    cells: [],
    columns: undefined,
  }));
  return sorted(rows, ".key", isTable).map(({ object }) => getPath(object, "key"));
}

Deno.test("--sort-by puts a missing value first, and orders numbers and quantities by value", () => {
  for (const keys of [[], [undefined, 9, 10], ["900Mi", "1Gi"], ["1", "word"]]) {
    for (const given of [keys, keys.toReversed()]) assert.deepEqual(sortedKeys(given), keys);
  }
});

Deno.test("--sort-by with a field that no object has fails, except for a table, which is empty unless it has one row", () => {
  assert.throws(() => sortedKeys([undefined]), /couldn't find any field/);
  assert.deepEqual([sortedKeys([undefined], true).length, sortedKeys([undefined, undefined], true).length], [1, 0]);
});
