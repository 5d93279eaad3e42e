import assert from "node:assert/strict";
import { errorMessage, toError } from "./errors.ts";

Deno.test("errorMessage omits an Error's name and converts other values to text", () => {
  assert.deepEqual([new TypeError("bad"), "text", 7, null].map(errorMessage), ["bad", "text", "7", "null"]);
});

Deno.test("toError keeps an Error and wraps other values", () => {
  const error = new TypeError("bad");
  assert.equal(toError(error), error);
  assert.equal(toError(7).message, "7");
});
