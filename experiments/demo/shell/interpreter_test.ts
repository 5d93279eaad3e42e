import assert from "node:assert/strict";
import { typeLines } from "./testing.ts";

Deno.test("variables last from one line to the next, until they are unset", async () => {
  assert.deepEqual((await typeLines(["a=1; b=2", "unset a", 'echo "[$a$b]"'])).stdout, "[2]\n");
});

Deno.test("in bash, a redirection to a pattern writes to the one file that matches", async () => {
  assert.deepEqual((await typeLines(["touch ab; echo 1 > a*; cat ab; ls"])).stdout, "1\nab\n");
});
