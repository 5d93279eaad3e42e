import { deepStrictEqual as equal } from "node:assert/strict";
import type { LogLine, LogRecording } from "../recording/rows.ts";
import { excerptsOf } from "./log_excerpts.ts";

const logOf = (kind: LogRecording["kind"], lines: LogLine[]) => ({ kind, source: "pod/a", lines, dropped: 5 });
const burst = Array.from({ length: 210 }, (_, i) => ({ atMs: i, text: "x".repeat(i) }));

Deno.test("a pod's lines that differ in their digits count as repeats until they pause for 15 s", () => {
  const lines = [-1, 0, 14_999, 20_000, 35_000].map((atMs, i) => ({ atMs, text: `\x1b[31mtry ${i}` }));
  const [excerpt] = excerptsOf(2, [logOf("pod", lines)]);
  equal(excerpt?.lines, [{ atMs: 0, text: "try 1", repeats: 2 }, { atMs: 35_000, text: "try 4", repeats: 0 }]);
  equal(excerpt?.file, "logs/run-2/1-pod_a.log");
});

Deno.test("a long log keeps the first lines of each period for a pod, and the last lines for a command", () => {
  const lines = [...burst, { atMs: 5_000, text: "late" }];
  const excerpts = excerptsOf(1, [logOf("pod", lines), logOf("command", lines), logOf("operations", lines)]);
  const extents = excerpts.map(({ lines, omitted }) => [lines[0]?.atMs, lines.at(-1)?.atMs, omitted]);
  equal(extents, [[0, 5_000, 16], [11, 5_000, 16], [undefined, undefined, 0]]);
  equal(excerptsOf(1, Array.from({ length: 20 }, () => logOf("pod", burst)))[0]?.lines.length, 100);
});
