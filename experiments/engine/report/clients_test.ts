import assert from "node:assert/strict";
import type { RunResult } from "../analysis/run_result.ts";
import { clientOutputs, logsHtml } from "./clients.ts";

/** Returns a run with only the fields that these parts of the report read. */
function runOf(fields: object): RunResult {
  const run: Partial<RunResult> = { run: 1, variant: "", seed: 7, timeline: [], logs: [], ...fields };
  return run as RunResult;
}

function logOf(kind: string, source: string, texts: readonly string[]) {
  return {
    kind,
    source,
    file: "log",
    omitted: 0,
    lines: texts.map((text, i) => ({ atMs: i * 2_000, text, repeats: 0 })),
  };
}

Deno.test("the last 30 lines are shown of each client that has output but no operations", () => {
  const lines = Array.from({ length: 31 }, (_, i) => `line ${i}`);
  const traffic = ["wrk", "silent", "writer"].map((name) => ({ name, client: { hasOperations: name === "writer" } }));
  const logs = [logOf("pod", "wrk", ["other"]), logOf("client", "writer", ["ok"]), logOf("client", "wrk", lines)];
  assert.deepEqual(clientOutputs(runOf({ traffic, logs })), [{
    title: "Output of wrk in run 1 (seed 7)",
    lines: lines.slice(1),
  }]);
});

Deno.test("log lines are merged with events, and timed from the first fault", () => {
  const timeline = [{ atMs: 1_000, object: "node", event: "fault", cause: "" }];
  assert.deepEqual(logsHtml(runOf({ timeline })), []);
  const html = logsHtml(runOf({ timeline, logs: [logOf("pod", "web", ["early", "late"])] })).join("");
  assert.match(html, /seconds="-1".*>early<.*seconds="0".*>fault<.*seconds="1".*>late</);
});
