import assert from "node:assert/strict";
import { prng } from "../base/prng.ts";
import { unifiedDiff } from "./unified_diff.ts";

function patched(lines: readonly string[], diff: string): string[] {
  const result: string[] = [];
  let at = 0;
  for (const line of diff.split("\n").slice(0, -1)) {
    const [, start, length] = /^@@ -(\d+)(?:,(\d+))? /.exec(line) ?? [];
    if (start !== undefined) result.push(...lines.slice(at, at = Number(start) - (length === "0" ? 0 : 1)));
    else {
      if (!line.startsWith("+")) assert.equal(lines[at++], line.slice(1));
      if (!line.startsWith("-")) result.push(line.slice(1));
    }
  }
  return [...result, ...lines.slice(at)];
}

Deno.test("a unified diff turns the first text into the second", () => {
  const random = prng(1);
  for (let round = 0; round < 200; round++) {
    const line = () => String(random.int(1 + round));
    const a = Array.from({ length: random.int(300) }, line);
    const b = a.flatMap((same) => random.int(20) > 0 ? [same] : Array.from({ length: random.int(3) }, line));
    assert.deepEqual(patched(a, unifiedDiff(a, b)), b);
  }
});
