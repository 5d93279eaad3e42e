import assert from "node:assert/strict";
import { maxOutputLength } from "./limits.ts";
import { boundedWriter } from "./output.ts";

Deno.test("output may fill its limit, and nothing follows the notice that the rest is left out", () => {
  const written: string[] = [];
  const write = boundedWriter((text) => written.push(text.slice(0, 8)));
  for (const text of ["", "a".repeat(maxOutputLength), "b", "c"]) write(text);
  assert.deepEqual(written, ["aaaaaaaa", "The rest"]);
});
