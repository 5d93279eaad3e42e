import assert from "node:assert/strict";
import { clusterOptions, duration } from "../../cluster/options/mod.ts";
import { coveringRows, type Row } from "./covering.ts";
import { clusterFactors, isValidRow } from "./rows.ts";

Deno.test("the pairwise test generator produces few, valid option combinations that cover every feasible pair of values", async () => {
  const factors = Object.fromEntries([..."abcde"].map((name) => [name, [0, 1, 2]]));
  const isValid = ({ a, b, c, d }: Row<number>) => !(a === 1 && b === 2) && (c !== 2 || d === 1);
  const pairsIn = (rows: readonly Row<number>[]) =>
    new Set(rows.map(Object.entries).flatMap((row) => row.flatMap((x, i) => row.slice(i + 1).map((y) => `${x} ${y}`))));
  const all = Object.entries(factors).reduce<Row<number>[]>(
    (rows, [name, values]) => rows.flatMap((row) => values.map((value) => ({ ...row, [name]: value }))),
    [{}],
  );
  for (const seed of [1, 2, 3]) {
    const rows = await coveringRows(factors, { isValid: async (row) => isValid(row), tests: () => true }, seed);
    assert.ok(rows.every(isValid) && rows.length <= 20, `${rows.length} rows`);
    assert.deepEqual(pairsIn(rows), pairsIn(all.filter(isValid)));
  }
});

Deno.test("every option value in the pairwise test matrix is valid for creating a cluster", async () => {
  const factors = Object.entries(clusterFactors());
  const plain = Object.fromEntries(factors.map(([name, values]) => [name, values[0]]));
  for (const [name, values] of factors) {
    for (const value of values) assert.ok(await isValidRow({ ...plain, [name]: value }), `${name} ${value}`);
  }
});

Deno.test("a new cluster option joins the pairwise matrix automatically, or an error asks for its values", () => {
  const added = {
    on: { help: "" },
    mode: { help: "", value: "<m>", choices: ["a", "b"] },
    ttl: { help: "", value: "<d>", parse: duration },
  };
  const { on, mode, ttl } = clusterFactors({ ...clusterOptions, ...added });
  assert.deepEqual([on, mode, ttl], [[undefined, true], ["a", "b"], [undefined, "60s"]]);
  assert.throws(() => clusterFactors({ text: { help: "", value: "<text>" } }), /Give text its values/);
});
