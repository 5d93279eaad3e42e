import { deepStrictEqual as deepEqual, ok, strictEqual as equal } from "node:assert/strict";
import { logRepeatLimits } from "./limits.ts";
import { createLog } from "./log.ts";

const hourMs = 3_600_000;

function testLog() {
  const lines: string[] = [];
  const clock = { ms: 0 };
  const log = createLog({ component: "test", level: "debug", now: () => clock.ms, sink: (line) => lines.push(line) });
  const records = (): { repeats?: number; pod?: string }[] => lines.map((line) => JSON.parse(line));
  /** Calls `write` every five seconds. */
  function hold(durationMs: number, write: (attempt: number) => void): void {
    for (const endMs = clock.ms + durationMs; clock.ms < endMs; clock.ms += 5_000) write(clock.ms / 5_000);
  }
  const total = () => records().reduce((sum, { repeats = 1 }) => sum + repeats, 0);
  return { log, lines, clock, records, hold, total };
}

Deno.test("a warning that repeats is logged once, and then as counts that add up", () => {
  const { log, records, hold, total } = testLog();
  hold(
    3 * hourMs,
    (attempt) => log.with({ peer: "store-1" }).warn("cannot dial", { attempt, error: new Error("refused") }),
  );
  deepEqual(records().map(({ repeats }) => repeats), [undefined, 11, 120, 720, 720]);
  log.writeCounts?.("all");
  equal(total(), 3 * 720);
});

Deno.test("a repeating error is deduplicated to under 2 kB of log an hour, even if its numbers and names vary", () => {
  const variants = [
    (attempt: number) => ({
      delayMs: attempt * 1.5,
      error: `no response within ${attempt} ms from 10.0.0.1:${attempt}`,
    }),
    (attempt: number) => ({ pod: `job-${attempt.toString(36)}` }),
  ];
  for (const fieldsOf of variants) {
    const { log, lines, hold, total } = testLog();
    hold(600_000, (attempt) => log.error("failed", fieldsOf(attempt)));
    const before = lines.join("\n").length;
    hold(10 * hourMs, (attempt) => log.error("failed", fieldsOf(attempt)));
    ok(lines.join("\n").length - before < 10 * 2_000);
    log.writeCounts?.("all");
    equal(total(), 120 + 7_200);
  }
});

Deno.test("log deduplication does not suppress lines about different objects, alternating states, or debug lines", () => {
  const { log, lines } = testLog();
  for (let i = 0; i < 1_000; i++) log.info("started", { pod: `web-${i}` });
  for (let i = 0; i < 1_000; i++) log.debug("polled");
  for (let i = 0; i < 5; i++) {
    log.warn("member is away", { member: `store-${i}` });
    log.info(i % 2 === 0 ? "is healthy" : "is not healthy");
  }
  equal(lines.length, 2_010);
});

Deno.test("log deduplication writes the final repeat count when a warning stops, and logs it anew when it recurs", () => {
  const { log, clock, records } = testLog();
  for (let i = 0; i < 3; i++) log.warn("no leader");
  clock.ms += logRepeatLimits.quietMs;
  log.writeCounts?.("due");
  log.warn("no leader");
  deepEqual(records().map(({ repeats }) => repeats), [undefined, 2, undefined]);
});

Deno.test("log deduplication tracks a bounded number of messages, and writes the repeat count of one that it evicts", () => {
  const { log, records } = testLog();
  for (let i = 0; i < 2; i++) log.warn("first");
  for (let i = 0; i < logRepeatLimits.series; i++) log.info("started", { pod: `web-${i}` });
  equal(records().at(-2)?.repeats, 1);
});
