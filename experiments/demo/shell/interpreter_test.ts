import assert from "node:assert/strict";
import { typeLines } from "./testing.ts";

Deno.test("a line that ends keeps the variables of earlier lines, except those that it has unset", async () => {
  assert.deepEqual((await typeLines(["a=1; b=2", "unset a", 'echo "[$a$b]"'])).stdout, "[2]\n");
});

Deno.test("a redirection to a pattern writes to the one file that matches", async () => {
  assert.deepEqual((await typeLines(["touch ab; echo 1 > a*; cat ab; ls"])).stdout, "1\nab\n");
});
