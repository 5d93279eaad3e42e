import { deepStrictEqual as equal } from "node:assert/strict";
import { maxLogLength } from "../limits.ts";
import { ScriptedCluster } from "../run/testing.ts";
import { KeptLog, RunLogs } from "./run_logs.ts";

Deno.test("a log keeps the last lines that fit its limit, in which each line also counts 16 for its time", () => {
  const log = new KeptLog();
  const text = "x".repeat(maxLogLength / 4 - 16);
  for (let atMs = 0; atMs < 20; atMs++) {
    log.add({ atMs, text });
    const dropped = Math.max(0, atMs - 3);
    equal([log.dropped, log.lines[0]?.atMs, log.lines.at(-1)?.atMs], [dropped, dropped, atMs]);
  }
  log.add({ atMs: 20, text: "" });
  equal(log.dropped, 17);
});

Deno.test("the tail of a log is its last three lines that are not blank", () => {
  const log = new KeptLog();
  equal(log.tailText(), "");
  for (const text of ["a", "b", " ", " c ", "d", ""]) log.add({ atMs: 0, text });
  equal(log.tailText(), ": b | c | d");
});

Deno.test("a run records the logs that have lines, with times from its start", async () => {
  using cluster = await ScriptedCluster.start();
  const logs = new RunLogs(cluster.subject, cluster.view);
  logs.of("pod", "silent");
  logs.of("command", "a").add({ atMs: 30, text: "hello" });
  equal(logs.recordings(10), [{ kind: "command", source: "a", dropped: 0, lines: [{ atMs: 20, text: "hello" }] }]);
  equal(logs.caveats(), []);
});
