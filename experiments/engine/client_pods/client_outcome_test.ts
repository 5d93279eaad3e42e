import { deepStrictEqual as equal, match } from "node:assert/strict";
import { ClientHistory } from "./client_lines.ts";
import { outcomeOf } from "./client_outcome.ts";
import type { ClientEnd } from "./client_pod.ts";

const asked = { exitCode: 0, askedAtMs: 3_000, isKilledLate: false, atMs: 4_000 };
const exited = (atMs: number) => ({ ...asked, askedAtMs: undefined, atMs });

/** The steps last from 1 s to 2 s. @param lines the client's lines by their time, separated by commas */
function judge(lines: Record<number, string>, end: ClientEnd = asked, hasLimitOnLost = false) {
  const history = new ClientHistory();
  for (const [atMs, texts] of Object.entries(lines)) {
    for (const text of texts.split(", ")) history.add({ atMs: Number(atMs), text });
  }
  const traffic = { name: "c", pod: { image: "", command: [], files: [], env: {}, labels: {}, graceMs: 1 } };
  return outcomeOf(history, end, {
    traffic,
    stepTimes: { beganAtMs: 1_000, endedAtMs: 2_000 },
    hasLimitOnLost,
    tail: "",
  });
}

Deno.test("only an acknowledged write can be lost, and one that was sent again does not count as refused", () => {
  const { caveats, ...figures } = judge({
    0: "ok 1, ok 2, unknown 3, fail 4, fail 5, ok 5, fail 6",
    3000: "has 1, has 1, has 4, has 5, has 9, has 9",
  });
  equal(figures, { acknowledged: 3, lost: new Set("2"), duplicates: 1, refusedButPresent: 1, failure: undefined });
  equal(caveats.length, 2);
});

Deno.test("a read-back counts from 100 ms before SIGTERM, and without one the lost writes are unknown", () => {
  equal(judge({ 0: "ok 1", 2900: "has 1" }).lost, new Set());
  const { lost, failure } = judge({ 0: "ok 1", 2899: "has 1" });
  equal([lost, failure], [null, 'it printed no line "has ID" after SIGTERM']);
});

Deno.test("each doubt about a client's result is one caveat", () => {
  const cases = [
    [{ 1000: "ok 1, ok 2", 2900: "has 1" }, asked, /^$/],
    [{ 1001: "ok 1", 3000: "has 1" }, asked, /only after the first step/],
    [{ 0: "ok 1, has 1", 3000: "has 1" }, asked, /^$/],
    [{ 0: "ok 1, has 1", 3000: "has 9" }, asked, /before it was asked/],
    [{ 0: "ok 1", 3000: "has 01, has 02" }, asked, /2 IDs that are in none/],
    [{ 0: "ok 1", 2000: "has 1" }, exited(2_000), /exited before SIGTERM/],
    [{}, exited(1_999), /before the last step/],
    [{}, exited(2_000), /^$/],
  ] as const;
  for (const [lines, end, expected] of cases) {
    const [caveat = "", ...others] = judge(lines, end).caveats.map(({ text }) => text);
    match(caveat, expected);
    equal(others, []);
  }
});

Deno.test("an unclear line fails a client that uses the protocol or has a limit on lost writes", () => {
  const unclear = { 1: "has 1 2 3" };
  for (
    const { failure } of [
      judge({ ...unclear, 0: "ok 1" }),
      judge({ ...unclear, 0: "has 1" }),
      judge(unclear, asked, true),
    ]
  ) {
    match(failure ?? "", /that should be "ok ID/);
  }
  equal(judge(unclear).failure, undefined);
  match(judge(unclear).caveats[0]?.text ?? "", /exit code alone/);
});
