/** Takes a question about a cluster from its input to its report, which has the form of a benchmark's. */
import type { Node } from "../../api/gen/types.ts";
import {
  type BenchHooks,
  type BenchReport,
  type BenchSetup,
  checkRunCount,
  finishedRun,
  hasQueue,
  type InputFile,
  interleaved,
  needsJobsError,
  RunResults,
  runText,
  virtualDepsOf,
} from "../bench/mod.ts";
import { pauses } from "../engine/measurement/pauses.ts";
import { type Input, unreadPoliciesOf, unreadRulesOf } from "../input/mod.ts";
import { inferredVersionOf } from "../model/installation/cluster_version.ts";
import { ofKind } from "../objects/objects.ts";
import { clusterOf } from "./cluster.ts";
import { readQuestion } from "./question.ts";
import { capacityHtml } from "./report/html.ts";
import { verdictText } from "./report/tables.ts";

/** Answers once for each scheduler and seed. @throws CliError for bad input, before any answer */
export async function answer(source: InputFile | null, given: BenchSetup, hooks: BenchHooks): Promise<BenchReport> {
  const cluster = await clusterOf(source, given.options);
  const setup = withVersionOf(cluster, given);
  const { options, contenders, versionSettings: version } = setup;
  const { repeat = 1, seed = 1 } = options;
  const { signal } = hooks;
  const name = source?.file ?? "generated nodes";
  const schedulerNames = contenders.flatMap(({ profiles = [] }) => profiles.map(({ schedulerName }) => schedulerName));
  const isVersionInferred = setup !== given;
  const question = await readQuestion(name, cluster, options, { version, isVersionInferred, schedulerNames });
  const queued = contenders.find((each) => hasQueue(each) || each.definition !== undefined);
  if (queued !== undefined) throw needsJobsError(queued);
  checkRunCount(contenders.length * repeat);
  const results = new RunResults(setup, { isLive: false, hasLiveJobs: false }, signal);
  await using _lock = await results.open(hooks.onStatus);

  const capacity: BenchReport["capacity"][number][] = [];
  const planned = interleaved(contenders.map((contender) => ({ contender })), { seed, repeat });
  // A short run never pauses by itself, so many of them would keep a signal waiting.
  const pause = pauses();
  for (const { contender, seed } of planned) {
    await pause();
    if (signal.aborted) break;
    const identity = { run: capacity.length + 1, workload: name, scheduler: contender.name, seed };
    const label = contender.label ?? contender.name;
    const onStatus = (text: string) => hooks.onStatus(`${runText(identity.run, planned.length)}, ${label}: ${text}`);
    const run = await question.answer(contender, seed, virtualDepsOf(setup, signal, onStatus));
    if (run === null) break;
    const failures = run.answer.verdict === "fits" ? [] : [verdictText(run.answer)];
    const recording = { ...run, failures, mayBeOverfull: true };
    capacity.push({ ...identity, ...run.answer });
    // All pods are there from the start, which the report calls a burst.
    await results.add(finishedRun(identity, recording, { operations: [] }), recording, label);
  }

  // The answer itself names the gaps that can change it.
  const notes =
    cluster.gaps?.map(({ text }) => text).filter((text) =>
      !capacity.some(({ sentences }) => sentences.includes(text))
    ) ?? [];
  const createsPods = Boolean(options.add?.length || options.withoutNodes?.length);
  const unreadPolicies = createsPods && source?.format === "manifests" && unreadPoliciesOf(source.cluster);
  if (unreadPolicies) notes.push(unreadPolicies);
  const unreadRules = options.add?.length && source?.format === "manifests" && unreadRulesOf(source.cluster);
  if (unreadRules) notes.push(unreadRules);
  const report = results.report({ input: { notes, assumptions: question.assumptions }, capacity });
  await results.finish(report, () => ({ html: capacityHtml(report), plots: [] }));
  return report;
}

/** Versions of Kubernetes differ in what they accept, so the cluster's own applies unless the user has named one. */
function withVersionOf({ objects }: Input, setup: BenchSetup): BenchSetup {
  if (setup.options.kubernetesVersion !== undefined) return setup;
  const notes = [...setup.notes];
  const nodes = ofKind<Node>(objects.map(({ object }) => object), "Node");
  const versionSettings = inferredVersionOf(nodes, (sentence) => notes.push(sentence));
  return versionSettings === undefined ? setup : { ...setup, versionSettings, notes };
}
