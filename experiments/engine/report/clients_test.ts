import assert from "node:assert/strict";
import type { RunResult } from "../analysis/run_result.ts";
import { clientOutputs, logsHtml, lostWritesTable } from "./clients.ts";
import { eventAt, reportWith } from "./testing.ts";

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

function lostWritesRow(client: object, fields: object = {}): readonly string[] | undefined {
  const traffic = [{
    name: "writer",
    lost: 2,
    client: { hasOperations: true, node: "n1", acknowledged: 9, ...client },
  }];
  return lostWritesTable(reportWith({ runs: [runOf({ timeline: [eventAt(1_000, "fault")], traffic, ...fields })] }))
    ?.[1];
}

Deno.test("lost writes and the first two periods with two writers are timed from the first fault", () => {
  assert.deepEqual(lostWritesRow({ lostBetweenMs: [2_000, 3_000] })?.slice(1), [
    "writer",
    "n1",
    "9",
    "2",
    "1.0 s to 2.0 s",
    "-",
  ]);
  const period = { startMs: 4_000, endMs: 6_000, servers: ["a", "b"] };
  const two = "3.0 s to 5.0 s: a, b; 3.0 s to 5.0 s: a, b";
  assert.deepEqual([0, 2, 4].map((count) => lostWritesRow({}, { twoWriters: Array(count).fill(period) })?.at(-1)), [
    "never",
    two,
    `${two}; and 2 more periods`,
  ]);
});

Deno.test("a client without acknowledged writes has a row, unless the run checks registers", () => {
  assert.deepEqual(lostWritesRow({ acknowledged: 0 })?.[3], "0");
  assert.deepEqual([0, 1].map((acknowledged) => lostWritesRow({ acknowledged }, { registers: {} })?.[3]), [
    undefined,
    "1",
  ]);
});

Deno.test("the logs count their omitted lines, and offer only sources with lines as filters", () => {
  const logs = [{ ...logOf("pod", "db", ["early"]), omitted: 2 }, { ...logOf("pod", "web", []), omitted: 3 }];
  const html = logsHtml(runOf({ logs, timeline: [eventAt(1_000, "fault")] })).join("");
  assert.match(html, />5 more lines are left out/);
  assert.match(html, /<td>-1\.0 s<\/td><td>db</);
  assert.deepEqual(html.match(/(?<=<option value=")\w+/g), ["db"]);
});
