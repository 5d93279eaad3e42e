import assert from "node:assert/strict";
import { Answers, recordedAnswersPath } from "./answers.ts";
import { compareStories } from "./compare.ts";
import { generateStory } from "./generate.ts";
import { judge } from "./outcome.ts";
import { shrink } from "./shrink.ts";
import { titleOf } from "./story.ts";
import { compareTimes, formatTimeLine } from "./timed.ts";

Deno.test("the recorded stories end under our controllers as they did under Kubernetes 1.34", async () => {
  const answers = new Answers(recordedAnswersPath);
  const { endings: verdicts } = await compareStories(answers.seeds.map(generateStory), answers, 0);
  assert.notEqual(verdicts.size, 0);
  const unlike = [...verdicts].filter(([, { kind }]) => kind !== "alike");
  assert.deepEqual(unlike.map(([story, { lines }]) => [titleOf(story), ...lines]), []);
});

Deno.test("judge() calls a tie only what Kubernetes varies in itself", () => {
  const theirs = [["Node/a", "Pod/p phase=Failed"], ["Node/a", "Pod/p phase=Running"]];
  assert.equal(judge(["Node/a", "Pod/p phase=Running"], theirs).kind, "alike");
  assert.equal(judge(["Node/a", "Pod/p phase=Pending"], theirs).kind, "tie");
  assert.deepEqual(judge(["Pod/p phase=Failed"], theirs), { kind: "different", lines: ["- Node/a"] });
  assert.equal(judge(["Node/a", "Pod/p phase=Failed", "Pod/q"], theirs).kind, "different");
  assert.equal(judge(["Node/a", "Pod/p phase=Pending"], theirs.slice(1)).kind, "different");
});

Deno.test("compareTimes() tells a fixed delay from the phases of a period, and decides nothing from few times", () => {
  const times = (count: number, msOf: (i: number) => number) =>
    Array.from({ length: count }, (_, i) => formatTimeLine("a", msOf(i)));
  const phases = times(12, (i) => i * 1_700);
  const kindOf = (ours: string[], theirs = phases) => compareTimes(ours, theirs).map(({ kind }) => kind).join();
  assert.equal(kindOf(times(12, (i) => 500 + i * 1_500)), "alike");
  assert.equal(kindOf(times(12, () => 20_000)), "later");
  assert.equal(kindOf(times(12, () => 5_000), times(12, () => 7_000)), "earlier");
  assert.equal(kindOf(times(12, () => 6_000), times(12, () => 7_000)), "alike");
  assert.equal(kindOf(times(3, () => 60_000)), "undecided");
});

Deno.test("shrink() keeps only the moves that a difference needs, also if either of two would do", async () => {
  const story = { ...generateStory(1), moves: [..."abcdefg"].map((name) => ({ name, steps: [] })) };
  const smallest = await shrink(
    story,
    (variants) => Promise.resolve(variants.map(({ moves }) => /[bc].*f/.test(moves.map(({ name }) => name).join()))),
  );
  assert.deepEqual(smallest.moves.map(({ name }) => name), ["c", "f"]);
});
