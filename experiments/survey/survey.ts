/** Tries losses on an application or a cluster in virtual time, names the causes of its outages, and tries remedies. */
import { stringify } from "yaml";
import type { Service } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { usageError } from "../../cluster/system/portable.ts";
import type { VirtualPool } from "../engine/driver/virtual_pool.ts";
import type { Assumption } from "../engine/input/mod.ts";
import { nameOf } from "../engine/input/portable.ts";
import type { Setup } from "../engine/recording/rows.ts";
import { type Accepted, accepts } from "./accepted.ts";
import { namedOfKind } from "./application.ts";
import { type Check, checksOf, type Coverage, coverageOf, namesText, uniqueChecks } from "./coverage.ts";
import { examine } from "./examination.ts";
import { type ExperimentFile, experimentFileOf, newFileName } from "./experiment_file.ts";
import {
  type Case,
  casesOf,
  type Effect,
  type Impact,
  impactsOf,
  type Outage,
  outagesOf,
  worseFirst,
} from "./findings.ts";
import type { SurveyInput } from "./input.ts";
import { installation } from "./losses.ts";
import { missingWorkloadsOf } from "./missing_workloads.ts";
import { type RemedyTrial, tryRemedies } from "./remedy_trials.ts";
import { selectionOf } from "./selection.ts";
import type { TrialOptions } from "./trials.ts";
import type { Severity, Weakness } from "./weakness.ts";

export interface JudgeOptions extends TrialOptions {
  /** The losses, places, objects and causes to look at. By default all are. */
  readonly only?: readonly string[] | undefined;
  /** The namespace that decides between workloads of `only` with the same name. */
  readonly namespace?: string | undefined;
  readonly accepted?: readonly Accepted[] | undefined;
  /** The lowest severity that makes the survey fail. The default is `error`. */
  readonly failOn?: Severity | undefined;
  readonly onProgress: (done: number, all: number, what: "losses" | "remedies") => void;
}

export interface Patch {
  /** The name of the first of `files`. */
  readonly name: string;
  /** The documents of all files together. */
  readonly text: string;
  /** Each object has a file, because `kubectl patch` reads one document, and Kustomize's `patches` creates no object. */
  readonly files: readonly PatchFile[];
  readonly after: Effect;
}

export interface PatchFile {
  readonly name: string;
  readonly text: string;
  /** Whether the file holds a whole object to be added, instead of a strategic merge patch. */
  readonly isNewObject: boolean;
}

export interface Finding extends Omit<Weakness, "remedy" | "needs" | "blockedNodes">, Effect {
  readonly remedy: string;
  /** The losses that show it. `outage` and `impact` are those of the first. */
  readonly losses: readonly string[];
  /** The patch that removed the finding when the survey tried it, with the worst effect of such a loss afterwards. */
  readonly patch: Patch | null;
  /** Whether the survey tried a patch that did not remove the finding, and therefore offers none. */
  readonly isPatchRejected: boolean;
  /** The team's reason, which may be "", if the finding is accepted. Otherwise it is null. */
  readonly accepted: string | null;
  /** The experiment that repeats it, and the name of its file. */
  readonly experiment: ExperimentFile;
}

export interface SurveyReport {
  readonly clock: "virtual";
  readonly files: readonly string[];
  /** The dump or kubeconfig that gave the nodes, or null for stand-in nodes. */
  readonly cluster: string | null;
  readonly version: string;
  readonly seed: number;
  readonly setup: Setup | null;
  readonly losses: number;
  /** The number of simulations. Equivalent losses share one, and a loss that takes no pod needs none. */
  readonly runs: number;
  /** The workloads that a simple loss takes down, and that were therefore not tried with a loss in a rollout. */
  readonly notTriedInRollouts: readonly string[];
  readonly interrupted: boolean;
  /** Whether the needed objects were read, something was judged, and every loss could be begun. */
  readonly isComplete: boolean;
  /** It is present if nodes were drained although the input may have left out the PodDisruptionBudgets. */
  readonly drainedWithoutBudgets?: true;
  readonly failOn: Severity;
  /** Whether the survey is complete, and every finding is accepted or below `failOn`. */
  readonly green: boolean;
  readonly findings: readonly Finding[];
  /** Every weakness that the survey looks for, whether or not it found it. */
  readonly checks: readonly Check[];
  readonly coverage: Coverage;
  /** How the traffic treated the Services, and the entries of `--accept` that match no finding. */
  readonly notes: readonly string[];
  /** Every loss in which a request failed, for each Service, with the worst first. */
  readonly outages: readonly Outage[];
  /** Every loss that took a ready pod, for each workload, with the worst first. */
  readonly impacts: readonly Impact[];
  /** The workloads and Services that got no requests. */
  readonly unmeasured: readonly string[];
  /** The kinds of objects that were not applied, because they need an operator. */
  readonly skippedKinds: readonly string[];
  /** Every stand-in, omission and ignored field of the input. */
  readonly assumptions: readonly Assumption[];
}

export interface SurveyResult extends SurveyReport {
  /** The files by name that the findings' experiments need beside them. */
  readonly inputFiles: Readonly<Record<string, string>>;
}

/** No verdict on a cluster holds without these. The role `view` may list them all. */
const neededResources = /^(pods|poddisruptionbudgets|deployments|statefulsets|replicasets)$/;

export interface JudgeContext {
  /** The names of the manifests. */
  readonly paths: readonly string[];
  readonly pool: VirtualPool;
  /** The version of Sauropod, which the report states. */
  readonly version: string;
}

/** @throws CliError if the input has no workload, or does not become ready */
export async function judge(
  input: SurveyInput,
  options: JudgeOptions,
  { paths, pool, version }: JudgeContext,
): Promise<SurveyResult> {
  const { seed, signal, only = [], accepted = [], failOn = "error" } = options;
  const { application, cluster } = input;
  if (!application.workloads.some(({ replicas }) => replicas !== 0)) {
    const source = paths.length > 0 ? paths.join(", ") : cluster.from;
    throw usageError(`A survey needs a Deployment, StatefulSet or DaemonSet with pods, and ${source} has none`);
  }
  const selection = selectionOf(only, input, options.namespace);
  const missing = missingWorkloadsOf(input, selection);
  const optionsFor = (what: "losses" | "remedies") => (
    { ...options, selection, pool, onProgress: (done: number, all: number) => options.onProgress(done, all, what) }
  );
  const examination = await examine(input, optionsFor("losses"));
  const { trials = [], losses = [], notTriedInRollouts = [], setup = null } = examination ?? {};
  const all = examination === null ? [] : casesOf(examination, input);
  const cases = all.filter(({ weakness }) => selection.hasCause(weakness.cause));
  const shownName = shownNames(input);
  const entryOf = ({ weakness }: Case) =>
    accepted.find((each) =>
      [weakness.object, shownName(weakness.object)].some((object) => accepts(each, { ...weakness, object }))
    );
  const remedies = examination === null || signal.aborted ? undefined : await tryRemedies(
    cases.filter((each) => entryOf(each) === undefined),
    { subject: input, state: examination.state, all },
    optionsFor("remedies"),
  );
  const fileNames = new Set<string>();
  const findings = cases.map((each) => {
    const object = shownName(each.weakness.object);
    const fileName = newFileName({ object, cause: each.weakness.cause }, fileNames);
    return {
      ...findingOf(each, remedies?.trials.get(each), { fileName, input }),
      object,
      accepted: entryOf(each)?.reason ?? null,
      experiment: { name: fileName, ...experimentFileOf(each, input, seed) },
    };
  });
  const coverage = examination === null
    ? { workloads: [], services: [], notCovered: [] }
    : coverageOf(input, examination, only, missing);
  const unread = input.gaps.flatMap(({ resource }) => resource ?? []);
  const isComplete = !signal.aborted && missing.length === 0 && !unread.some((each) => neededResources.test(each)) &&
    trials.every(({ loss, replicas, problem }) =>
      problem === undefined || replicas.length > 0 || loss.isWorstPlacement
    ) &&
    (only.length > 0 ? losses.length > 0 || selection.hasLoss(installation) : coverage.workloads.length > 0);
  const unused = only.length > 0 || signal.aborted
    ? []
    : accepted.filter((each) => !cases.some((found) => entryOf(found) === each));
  // The installation has shown what such a policy does, so its requests need not follow it.
  const isJudgedOtherwise = (note: string) =>
    findings.some(({ object, cause }) => cause === "local traffic policy" && note.startsWith(`${object} has `));
  const checks = uniqueChecks([
    ...checksOf(input, coverage, selection.hasLoss(installation)).map((each) => ({
      ...each,
      object: shownName(each.object),
    })),
    ...findings,
  ]);
  return {
    clock: "virtual",
    files: paths,
    cluster: cluster.from ?? null,
    version,
    seed,
    setup,
    losses: losses.length,
    runs: (examination?.runs ?? 0) + (remedies?.runs ?? 0),
    notTriedInRollouts,
    interrupted: signal.aborted,
    isComplete,
    ...!input.knowsBudgets && losses.some(({ kind }) => kind === "drain" || kind === "upgrade") &&
      { drainedWithoutBudgets: true },
    failOn,
    green: isComplete && !findings.some((each) => isFailing(each, failOn)),
    findings,
    checks: checks.filter(({ cause }) => selection.hasCause(cause)),
    coverage,
    notes: [
      ...mergedNotes(trials.flatMap(({ notes }) => notes)).filter((note) => !isJudgedOtherwise(note)),
      ...unused.map(({ line }) =>
        `The entry on line ${line} of the accepted findings matches none, and can be removed.`
      ),
    ],
    outages: trials.flatMap((each) => outagesOf(each, input)).filter(({ failed }) => failed > 0)
      .sort((a, b) => worseFirst({ outage: a }, { outage: b })),
    impacts: trials.flatMap(impactsOf).filter(({ lowest, before }) => lowest < before)
      .sort((a, b) => worseFirst({ impact: a }, { impact: b })),
    unmeasured: unmeasuredOf(input, coverage),
    skippedKinds: input.skippedKinds,
    assumptions: cluster.assumptions,
    inputFiles: findings.length === 0 ? {} : input.files,
  };
}

export function isFailing({ severity, accepted }: Finding, failOn: Severity): boolean {
  return accepted === null && (severity === "error" || failOn === "warning");
}

function findingOf(
  { weakness: { remedy, needs: _needs, blockedNodes: _nodes, ...weakness }, losses, outage, impact }: Case,
  trial: RemedyTrial | undefined,
  { fileName, input }: { readonly fileName: string; readonly input: SurveyInput },
): Omit<Finding, "accepted" | "experiment"> {
  const name = `remedies/${fileName}`;
  const files = remedy.patches.map((each, i) =>
    patchFileOf(each, i === 0 ? name : name.replace(/\.yaml$/, `.${i + 1}.yaml`), input)
  );
  const patch = trial?.removesFinding
    ? {
      name,
      text: files.map(({ text }) => text).join("---\n"),
      files,
      after: { outage: trial.outage, impact: trial.impact },
    }
    : null;
  return {
    ...weakness,
    remedy: remedy.advice,
    losses,
    outage,
    impact,
    patch,
    isPatchRejected: trial?.removesFinding === false,
  };
}

function patchFileOf(patch: KubeObject, name: string, { application }: SurveyInput): PatchFile {
  const isNew = patch.kind === "PodDisruptionBudget" && !application.budgets.some(({ name }) => name === nameOf(patch));
  const comment = isNew ? "# This is a whole object, to be added to the manifests, and no patch.\n" : "";
  return { name, text: comment + stringify(patch, { aliasDuplicateObjects: false }), isNewObject: isNew };
}

function unmeasuredOf({ application }: SurveyInput, { services }: Coverage): string[] {
  const measured = new Set(services);
  const served = new Set(
    application.services.filter(({ name }) => measured.has(name)).flatMap(({ workloads }) => workloads),
  );
  return [
    ...application.workloads.filter((each) => !served.has(each)),
    ...namedOfKind<Service>(application.objects, "Service").filter(({ name }) => !measured.has(name)),
  ].map(({ name }) => name);
}

/** A budget of manifests is named without its namespace, unless another one has the same name. */
function shownNames({ application: { budgets }, isRunning }: SurveyInput): (name: string) => string {
  const byShortName = Map.groupBy(
    isRunning ? [] : budgets,
    ({ object }) => `poddisruptionbudget/${object.metadata?.name}`,
  );
  const names = new Map(
    [...byShortName].flatMap(([short, [only, ...others]]) => others.length > 0 ? [] : [[only?.name, short]]),
  );
  return (name) => names.get(name) ?? name;
}

/** Gives the notes that differ only in their Service one line. */
function mergedNotes(notes: readonly string[]): string[] {
  const restOf = (note: string) => note.replace(/^service\/\S+(?= is headless)/, "");
  return [...Map.groupBy(new Set(notes), restOf)].map(([rest, own]) =>
    own.length === 1 ? own.join() : `Each of ${namesText(own.map((note) => note.slice(0, -rest.length)))}${rest}`
  );
}
