import assert from "node:assert/strict";
import { typeLines } from "./testing.ts";

Deno.test("variables last from one line to the next, until they are unset", async () => {
  assert.deepEqual((await typeLines(["a=1; b=2", "unset a", 'echo "[$a$b]"'])).stdout, "[2]\n");
});

Deno.test("in bash, a redirection to a pattern writes to the one file that matches", async () => {
  assert.deepEqual((await typeLines(["touch ab; echo 1 > a*; cat ab; ls"])).stdout, "1\nab\n");
});

Deno.test("in dash and ash, the target of a redirection is no pattern, and is not split into words", async () => {
  const cases = [
    ["echo 1 > a*", "a*"],
    ["echo 1 >> a?", "a?"],
    ["echo 1 > a[b]", "a[b]"],
    ['x="a*"; echo 1 > $x', "a*"],
    ["echo 1 > $(echo c d)", "c d"],
    ["HOME=/work; echo 1 > ~/a*", "a*"],
    ["{ seq 1; } > a*", "a*"],
    ["echo 1 > 'a*'; cat < a* > c", "c"],
    ["HOME=/work; echo 1 > ${x:-~/c}", "c"],
  ] as const;
  for (const dialect of ["dash", "ash"] as const) {
    for (const [line, name] of cases) {
      const outcome = await typeLines([`echo old > ab; ${line}; cat ab '${name}'`], { dialect });
      assert.deepEqual(outcome, { code: 0, stdout: "old\n1\n", stderr: "", notModelled: [] }, line);
    }
  }
});
