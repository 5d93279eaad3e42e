import { deepStrictEqual as equal, throws } from "node:assert/strict";
import { parseAmounts, parseFactor, parseLifetime, parseRate, parseRates } from "./flag_values.ts";

Deno.test("only a node has a number of pods, and only a pod a share of a GPU", () => {
  equal(parseAmounts("pods=5;nvidia.com/gpu=2,a.io/b=1", "node"), {
    gpuMilli: 2_000,
    others: { pods: "5", "a.io/b": "1" },
  });
  equal(parseAmounts("gpu=0.999", "pod"), { gpuMilli: 999 });
  throws(() => parseAmounts("gpu=0.5", "node"), /A node has whole GPUs\.$/);
  throws(() => parseAmounts("gpu=1.001", "pod"), /or a share of one\.$/);
  for (const text of ["pods=5", "a.io/b=-1", "a.io/b=many", "colour=1"]) {
    throws(() => parseAmounts(text, "pod"), /is not a resource and its quantity/, text);
  }
});

Deno.test("a factor or a rate is a positive number in any of its usual forms", () => {
  equal(["10x", "130 %", "0,5", "1e2"].map(parseFactor), [10, 1.3, 0.5, 100]);
  for (const text of ["0", "1,000", "1e999", "-1"]) throws(() => parseFactor(text), /Not a positive number/, text);
  equal(["MAX", "5 pods/s", "7rps"].map(parseRate), [Infinity, 5, 7]);
  equal(parseRates("100,20", [50, 20]), [20, 50, 100]);
  throws(() => parseRates("1,max"), /max goes with --rate/);
});

Deno.test("a lifetime is a time, an ascending range of two, or a mean", () => {
  equal(["2", "1s..2s", "exp:3"].map(parseLifetime), [[2_000, 2_000], [1_000, 2_000], { meanMs: 3_000 }]);
  for (const text of ["2-1", "1-2-3"]) throws(() => parseLifetime(text), /Not a duration/, text);
});
