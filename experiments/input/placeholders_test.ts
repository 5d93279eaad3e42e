import assert from "node:assert/strict";
import { Placeholders } from "./placeholders.ts";

Deno.test("only the argument of a shell's -c is a script, whose first word is kept", () => {
  const cases: [string[], string[]][] = [
    [["sh", "-ec", "login secret", "secret"], ["sh", "-ec", "login redacted-1", "redacted-2"]],
    [["client", "-c", "secret"], ["client", "-c", "redacted-1"]],
    [["sh", "secret", "secret"], ["sh", "redacted-1", "redacted-1"]],
  ];
  for (const [words, expected] of cases) assert.deepEqual(new Placeholders().ofCommand(words), expected);
});
