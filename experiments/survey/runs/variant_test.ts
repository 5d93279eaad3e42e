import assert from "node:assert/strict";
import { maxSteps } from "../../engine/limits.ts";
import { variantOf } from "./variant.ts";

Deno.test("a run may have no steps, or more than a file may have", () => {
  for (const length of [0, maxSteps + 1]) {
    assert.equal(variantOf([], Array.from({ length }, () => ({ sleep: "1s" }))).steps.length, length);
  }
});
