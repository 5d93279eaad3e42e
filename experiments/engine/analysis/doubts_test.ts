import assert from "node:assert/strict";
import { canChangeAnswer, type DoubtCode, doubtCodes } from "../../report/doubts.ts";
import type { Expectations } from "../experiment_file/types.ts";
import type { RunRecording } from "../recording/rows.ts";
import type { RunDoubt } from "../recording/run_doubt.ts";
import { experimentJunit } from "../report/junit.ts";
import { reportWith } from "../report/testing.ts";
import { experimentText } from "../report/text.ts";
import { reportOf } from "./report.ts";
import { resultOf } from "./run_result.ts";
import { recordingOf } from "./testing.ts";

function reportFor(fields: Partial<RunRecording>, expect: Expectations, accepted: readonly DoubtCode[] = []) {
  const traffic = [{ kind: "api", name: "a", line: 1, rate: 10, timeoutMs: 1 }] as const;
  const variant = { name: "", cluster: null, containers: { startMs: 0, stopMs: 0 }, traffic, steps: [], expect };
  const result = resultOf({ run: 1, variant: "", seed: 1 }, { ...recordingOf(-1), ...fields });
  return reportOf({ ...reportWith(), accepted }, [{ name: "", system: "live", variant }], [{
    result,
    latenciesMs: [],
  }]);
}

Deno.test("no code that can change an answer lets a limit or a check pass unaccepted, and no other code stops one", () => {
  for (const code of doubtCodes) {
    const caveats = [{ code, text: "It is so." }];
    const others = doubtCodes.filter((each) => each !== code);
    for (const [fields, expect] of [[{ caveats }, { gap: 500 }], [{ caveats, checks: ["passed"] }, {}]] as const) {
      const { green, verdict } = reportFor(fields, expect, others);
      assert.deepEqual([green, verdict], canChangeAnswer(code) ? [false, "inconclusive"] : [true, "green"], code);
      assert.equal(reportFor(fields, expect, [code]).verdict, "green", code);
    }
    assert.equal(reportFor({ caveats }, { gap: 0 }, doubtCodes).verdict, "red", code);
  }
});

Deno.test("a doubt counts only where it touches a figure that is judged", () => {
  const verdictOf = (fields: Partial<RunDoubt>, expect: Expectations) =>
    reportFor({ caveats: [{ code: "generator-stalled", text: "", ...fields }] }, expect).verdict;
  assert.equal(verdictOf({}, {}), "no expectations");
  for (
    const fields of [{ traffic: ["b"] }, { touches: "data" }, { touches: "checks" }, { unmeasuredMs: 500 }] as const
  ) {
    assert.equal(verdictOf(fields, { gap: 500 }), "green");
  }
  for (const fields of [{ traffic: ["a"] }, { unmeasuredMs: 501 }]) {
    assert.equal(verdictOf(fields, { gap: 500 }), "inconclusive");
  }
});

Deno.test("the text and JUnit name the code of an open doubt, and the text how to accept it", () => {
  const fields = { caveats: [{ code: "fault-from-outside", text: "It is so." }], checks: ["passed"] } as const;
  const open = reportFor(fields, {});
  assert.match(experimentText(open), /^caveat It is so\. \[fault-from-outside\] .*`--accept fault-from-outside`/m);
  assert.match(experimentJunit(open), /<failure message="inconclusive: It is so\. \[fault-from-outside\]/);
  const accepted = reportFor(fields, {}, ["fault-from-outside"]);
  assert.match(experimentText(accepted), /\[fault-from-outside, accepted\]$/m);
  assert.doesNotMatch(experimentJunit(accepted), /<failure/);
});

Deno.test("requests from a node that is cut off are in doubt once their endpoints change", () => {
  const traffic = recordingOf(-1).traffic.map((each) => ({ ...each, senderNode: "a" }));
  const verdictOf = (node: string, removedAtMs: number) =>
    reportFor({
      traffic,
      timeline: [
        { atMs: 1_000, event: "NotReady", object: `node/${node}`, cause: "" },
        { atMs: removedAtMs, event: "endpoints removed", object: "service/web", cause: "" },
      ],
    }, { gap: 500 }).verdict;
  assert.deepEqual([verdictOf("a", 1_100), verdictOf("b", 1_100), verdictOf("a", 900)], [
    "inconclusive",
    "green",
    "green",
  ]);
});
