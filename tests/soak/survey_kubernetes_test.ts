/**
 * Kubernetes's own controllers and scheduler fill small random clusters, and one node of each is drained or deleted.
 * The survey gets the earlier dump, and must predict which drains finish and which workloads lose their pods.
 */
import assert from "node:assert/strict";
import { errorMessage } from "../../base/errors.ts";
import { kubectlGet, Scratch } from "../../experiments/input/dumps/test_layouts.ts";
import { testWith } from "../../platform/deno/test_tools.ts";
import { numberVariable, seedsOfVariable } from "../kit/seeds.ts";
import type { Recording } from "../long/capacity/real_disruption.ts";
import { readRecording, record } from "../long/capacity/recordings.ts";
import { type Difference, differenceKinds, differencesOf, needsOf } from "../long/capacity/survey_comparison.ts";
import { upstreamPrograms } from "../long/upstream.ts";
import { surveyOf } from "../sim/survey/manifests.ts";

const seeds = seedsOfVariable("SURVEY_CLUSTERS", 15, numberVariable("SURVEY_SEED", 1));
const replayed = Deno.env.get("SURVEY_REPLAY");

async function judge({ dump, outcome }: Recording): Promise<Difference[]> {
  using scratch = new Scratch();
  const cluster = { file: scratch.write(kubectlGet(dump, "json")) };
  return await surveyOf([], { cluster, only: [outcome.loss, outcome.node] }).then(
    (report) => differencesOf(report, outcome),
    (error) => [{ kind: "no report", detail: errorMessage(error) }],
  );
}

testWith(
  replayed === undefined ? [...upstreamPrograms(), "kubectl"] : [],
  "the survey of a dump predicts what a drain or a lost node does in Kubernetes",
  async () => {
    assert.ok(seeds.length > 0, "SURVEY_CLUSTERS is a positive number");
    const recordings = replayed === undefined
      ? await record(seeds, Deno.env.get("SURVEY_RECORD"))
      : seeds.map((seed) => readRecording(seed, replayed));
    const results: Difference[][] = [];
    for (const recording of recordings) {
      const { seed, features, loss, node } = recording.outcome;
      const differences = await judge(recording);
      results.push(differences);
      if (differences.length > 0) console.log(`case-${seed} (${features}), --only ${loss} --only ${node}`);
      for (const { kind, detail } of differences) console.log(`  ${kind}: ${detail}`);
    }
    const sound = recordings.filter(({ outcome }) => needsOf(outcome) === "nothing").length;
    console.log(`${seeds.length} clusters, of which ${sound} are sound`);
    for (const kind of differenceKinds) {
      console.log(`${kind}: ${results.filter((own) => own.some((each) => each.kind === kind)).length}`);
    }
    const wrong = results.filter((own) => own.some(({ kind }) => kind !== "tie"));
    assert.equal(wrong.length, 0, "SURVEY_SEED=N SURVEY_CLUSTERS=1 repeats case-N");
    assert.ok(seeds.length < 10 || sound > 0 && sound < seeds.length, "both outcomes occur");
  },
);
