/** Tries losses on an application or a cluster, names the causes of their damage, and tries remedies. */
import { stringify } from "yaml";
import type { Service } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { usageError } from "../../cluster/system/portable.ts";
import type { Setup } from "../engine/recording/rows.ts";
import type { VirtualPool } from "../engine/run/virtual_pool.ts";
import type { Assumption } from "../input/mod.ts";
import { nameOf } from "../input/portable.ts";
import { podPartOf } from "../objects/objects.ts";
import { ignoredSettingsOf, withoutHeadlessService } from "../engine/traffic/service_notes.ts";
import { isOpen, type ReportedDoubt } from "../report/doubts.ts";
import { type Accepted, accepts } from "./accepted.ts";
import { localTrafficPolicy } from "./causes/local_traffic_policy.ts";
import { unjudgeableOf } from "./causes/not_judged.ts";
import { checksOf, type Coverage, type CoverageCheck, coverageOf, namesText, uniqueChecks } from "./coverage.ts";
import type { DamageKind } from "./damage.ts";
import { inputDoubtsOf, type SurveyDoubt, weighDoubts } from "./doubts.ts";
import { isPlainDrain, type TriedDrain, triedDrainsOf } from "./eviction_policies.ts";
import { type Examination, examine, type LossTrial } from "./examination.ts";
import { excuseFor } from "./excuses.ts";
import { type ExperimentFile, experimentFileOf, newFileName } from "./experiment_file.ts";
import {
  type Case,
  casesOf,
  type Effect,
  Effects,
  type FindingOutage,
  isUncertain,
  sightingsOf,
  trafficOf,
  worseFirst,
} from "./findings.ts";
import { named, namedOfKind } from "./input/application.ts";
import type { SurveyInput } from "./input/input.ts";
import { missingWorkloadsOf } from "./input/missing_workloads.ts";
import { drainsNodes, installation } from "./losses.ts";
import { type NodeRow, nodeRowsOf } from "./node_table.ts";
import type { ModelOptions } from "./placement/model.ts";
import { type RemedyTrial, tryRemedies } from "./remedies/remedy_trials.ts";
import { markedImpact, markedImpacts, type ReportedImpact, type TriedLoss, triedLossOf } from "./report/rows.ts";
import type { LossRunOptions } from "./runs/runner.ts";
import { type Selection, selectionOf } from "./selection.ts";
import type { Risk, Severity } from "./weakness.ts";

export interface JudgeOptions extends LossRunOptions, ModelOptions {
  /** The losses, places, objects and causes to look at. By default all are. */
  readonly only?: readonly string[] | undefined;
  /** The namespace that decides between workloads of `only` with the same name. */
  readonly namespace?: string | undefined;
  readonly accepted?: readonly Accepted[] | undefined;
  /** The lowest severity that makes the survey fail. The default is `error`. */
  readonly failOn?: Severity | undefined;
  readonly onProgress: (done: number, all: number, what: "losses" | "runs" | "remedies") => void;
}

export interface Patch {
  /** The name of the first of `files`. */
  readonly name: string;
  /** The documents of all files together. */
  readonly text: string;
  /** Each object has a file, because `kubectl patch` reads one document, and Kustomize's `patches` creates no object. */
  readonly files: readonly PatchFile[];
  readonly after: Effect;
  readonly nextErrors: RemedyTrial["nextErrors"];
  /** It is present if the patch only asks the scheduler to avoid the worst placement. */
  readonly isPreference?: true;
}

export interface PatchFile {
  readonly name: string;
  readonly text: string;
  /** Whether the file holds a whole object to be added, instead of a strategic merge patch. */
  readonly isNewObject: boolean;
}

export interface Finding extends Effect {
  readonly impact: ReportedImpact | null;
  readonly cause: string;
  readonly severity: Severity;
  /** The object to change, such as `deployment/shop`, and its place in the input. */
  readonly object: string;
  readonly namespace: string;
  readonly file: string;
  readonly line: number | null;
  /** The workload that suffers, and the Service whose requests show it. Either may be "". */
  readonly workload: string;
  readonly traffic: string;
  /** The kind of damage that it explains, or null if no loss here can show any. */
  readonly damage: DamageKind | null;
  /** It is present if only some orders in which the pods arrive lead to the damage. */
  readonly dependsOnOrder?: true;
  readonly explanation: string;
  readonly remedy: string;
  /** The losses that show it. `outage` and `impact` are those of the first. */
  readonly losses: readonly string[];
  /** The patch that removed the finding when the survey tried it, with the worst effect of such a loss afterwards. */
  readonly patch: Patch | null;
  /** Whether the survey tried a patch that did not remove the finding, and therefore offers none. */
  readonly isPatchRejected: boolean;
  /** It is present if that is because of the rollout that the patch would start. */
  readonly whyPatchUnsafe?: string;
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
  /** Whether the workloads are those that the cluster runs now, instead of installed manifests. */
  readonly isRunning: boolean;
  readonly losses: number;
  readonly triedLosses: readonly TriedLoss[];
  /** The number of simulations. Placement answers most losses without one. */
  readonly runs: number;
  /** The workloads that a simple loss takes down, and that were therefore not tried with a loss in a rollout. */
  readonly notTriedInRollouts: readonly string[];
  readonly interrupted: boolean;
  /** Whether the needed objects were read, something was judged or an error found, and every loss could be begun. */
  readonly isComplete: boolean;
  /** It is present if objects were missing, a loss could not be tried or nothing was judged, and says why. */
  readonly whyIncomplete?: readonly string[];
  /** It is present if nodes were drained although the input may have left out the PodDisruptionBudgets. */
  readonly drainedWithoutBudgets?: true;
  /** It is present if an admission policy may deny the drain of a node, and counts the drains of single nodes. */
  readonly drains?: { readonly tried: number; readonly unjudged: number };
  readonly failOn: Severity;
  /** Whether the survey is complete, every doubt is accepted, and every finding is accepted or below `failOn`. */
  readonly green: boolean;
  /** The reasons why the survey may have missed an error. */
  readonly doubts: readonly (SurveyDoubt & ReportedDoubt)[];
  readonly findings: readonly Finding[];
  /** Every weakness that the survey looks for, whether or not it found it. */
  readonly checks: readonly CoverageCheck[];
  readonly coverage: Coverage;
  /** The words of `--only`. */
  readonly only: readonly string[];
  /** It is present for a cluster's own nodes. */
  readonly nodes?: readonly NodeRow[];
  /** A sentence for each kind of damage that was seen and is no finding, with its bound. */
  readonly excuses: readonly string[];
  /** How the traffic treated the Services, and the entries of `--accept` that match no finding. */
  readonly notes: readonly string[];
  /** Every loss in which a request failed, for each Service, with the worst first. */
  readonly outages: readonly FindingOutage[];
  /** Every loss that took a ready pod, for each workload, with the worst first. */
  readonly impacts: readonly ReportedImpact[];
  /** The workloads and Services that got no requests. */
  readonly unmeasured: readonly string[];
  /** The kinds of objects that were not applied, because they need an operator. */
  readonly skippedKinds: readonly string[];
  /** Every stand-in, omission and ignored field of the input. */
  readonly assumptions: readonly Assumption[];
}

/** The text needs these to be short. They are no part of the JSON, which has the same in full. */
export interface Overview {
  /** A few words for each sentence of `coverage.notCovered`. */
  readonly omissions: readonly string[];
  /** The warnings that the text only counts by default. */
  readonly informational: ReadonlySet<Finding>;
  /** The findings on an update that are about a claim, with what each puts at risk. */
  readonly risks: ReadonlyMap<Finding, Risk>;
  /** The lines of the entries of `--accept` that match no finding. */
  readonly unusedAcceptedLines: readonly number[];
}

export interface SurveyResult extends SurveyReport {
  readonly overview: Overview;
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
  const { cluster } = input;
  requireWorkloads(input, paths);
  const selection = selectionOf(only, input, options.namespace);
  const missing = missingWorkloadsOf(input, selection);
  const settings = { ...options, selection, pool, copyResults: new Map() };
  const examination = await examine(input, settings);
  const { trials = [], problems = [], notes = [], notTriedInRollouts = [], setup = null } = examination ?? {};
  const losses = trials.map(({ loss }) => loss);
  const sightings = examination === null ? [] : sightingsOf(examination, selection);
  const cases = casesOf(sightings).filter(({ weakness }) => selection.hasCause(weakness.cause));
  const shownName = shownNames(input);
  const entries = new Map(cases.map((found) => {
    const { blamed: { name }, cause, severity } = found.weakness;
    return [
      found,
      accepted.find((each) => [name, shownName(name)].some((object) => accepts(each, { object, cause, severity }))),
    ];
  }));
  const remedies = examination === null || signal.aborted ? undefined : await tryRemedies(
    cases.filter((each) => entries.get(each) === undefined),
    { examination, sightings },
    { ...settings, onProgress: (done, all) => options.onProgress(done, all, "remedies") },
  );
  const fileNames = new Set<string>();
  const findings = cases.map((each) => {
    const object = shownName(each.weakness.blamed.name);
    const fileName = newFileName({ object, cause: each.weakness.cause }, fileNames);
    return {
      ...findingOf(each, remedies?.trials.get(each), { fileName, input }),
      object,
      accepted: entries.get(each)?.reason ?? null,
      experiment: { name: fileName, ...experimentFileOf(each, input, seed) },
    };
  });
  const { omissions, isAnyJudged, doubts: ofCoverage, ...coverage } = examination === null
    ? {
      judged: [],
      unjudged: [],
      workloads: [],
      services: [],
      notCovered: [],
      omissions: [],
      isAnyJudged: false,
      doubts: [],
    }
    : coverageOf(input, examination, only, missing, selection);
  const nodes = examination !== null && input.hasRealNodes ? nodeRowsOf(examination) : undefined;
  const drains = examination === null ? [] : triedDrainsOf(examination);
  const plainDrains = drains.filter(({ loss }) => isPlainDrain(loss));
  const unjudgedDrains = plainDrains.filter(({ mayBeDeniedBy }) => mayBeDeniedBy.length > 0);
  // An error is a verdict, even if it has kept every workload from being judged.
  const hasError = findings.some((each) => isFailing(each, "error"));
  // Only a finding shows that an object without pods was examined, because `checks` follows the workloads.
  const hasVerdictWithoutPods = findings.length > 0 && !selectsPods(input, selection);
  const whyIncomplete = [
    ...input.gaps.filter(({ resource = "" }) => neededResources.test(resource)).map(({ text }) => text),
    ...missing.length > 0 ? [`The dump has the pods of ${namesText(missing)}, but no such StatefulSet.`] : [],
    ...problems,
    ...hasError || signal.aborted || hasVerdictWithoutPods ? [] : nothingJudgedTexts(isAnyJudged, trials, drains),
  ];
  const isAnyTried = only.length > 0
    ? losses.length > 0 || selection.hasLoss(installation)
    : coverage.workloads.length > 0;
  if (!isAnyTried && !signal.aborted && whyIncomplete.length === 0) {
    whyIncomplete.push(only.length > 0 ? "--only selected no loss." : "No loss touched a workload.");
  }
  const isComplete = !signal.aborted && whyIncomplete.length === 0;
  const drainedWithoutBudgets = !input.knowsBudgets && losses.some(drainsNodes);
  const weighed = weighDoubts([...ofCoverage, ...inputDoubtsOf(input, drains)], findings, accepted);
  const used = new Set([...entries.values(), ...weighed.entries]);
  const unused = only.length > 0 || signal.aborted ? [] : accepted.filter((each) => each.line > 0 && !used.has(each));
  // The installation has shown what such a policy does, so its requests need not follow it.
  const judgedOtherwise = new Set(
    cases.filter(({ weakness }) => weakness.cause === localTrafficPolicy.name)
      .flatMap(({ weakness }) => ignoredSettingsOf(weakness.blamed.object, {})),
  );
  const checks = uniqueChecks([
    ...checksOf(input, coverage, selection.hasLoss(installation)).map((each) => ({
      ...each,
      object: shownName(each.object),
    })),
    ...findings,
  ]);
  const effects = new Effects(sightings);
  const rows = trials.map((each) => {
    const { impacts, outages } = effects.rowsOf(each);
    return { impacts: markedImpacts(impacts, each, input), outages };
  });
  return {
    clock: "virtual",
    files: paths,
    cluster: cluster.from ?? null,
    version,
    seed,
    setup,
    isRunning: input.isRunning,
    losses: losses.length,
    triedLosses: trials.map(triedLossOf),
    runs: (examination?.runs ?? 0) + (remedies?.runs ?? 0),
    notTriedInRollouts,
    interrupted: signal.aborted,
    isComplete,
    ...whyIncomplete.length > 0 && { whyIncomplete },
    ...drainedWithoutBudgets && { drainedWithoutBudgets },
    ...unjudgedDrains.length > 0 && { drains: { tried: plainDrains.length, unjudged: unjudgedDrains.length } },
    failOn,
    green: isComplete && !findings.some((each) => isFailing(each, failOn)) && !weighed.doubts.some(isOpen),
    doubts: weighed.doubts,
    findings,
    checks: checks.filter(({ cause }) => selection.hasCause(cause)),
    coverage,
    only,
    ...nodes !== undefined && { nodes },
    excuses: examination === null ? [] : excusesOf(examination),
    notes: [
      ...mergedNotes(notes).filter((note) => !judgedOtherwise.has(note)),
      ...unused.map(({ line }) =>
        `The entry on line ${line} of the accepted findings matches none, and can be removed.`
      ),
    ],
    outages: rows.flatMap(({ outages }) => outages).filter(({ failed }) => failed > 0)
      .sort((a, b) => worseFirst({ outage: a }, { outage: b })),
    impacts: rows.flatMap(({ impacts }) => impacts).filter(({ lowest, before }) => lowest < before)
      .sort((a, b) => worseFirst({ impact: a }, { impact: b })),
    unmeasured: unmeasuredOf(input, coverage),
    skippedKinds: input.skippedKinds,
    assumptions: cluster.assumptions,
    overview: {
      omissions,
      informational: new Set(findings.filter((_, i) => cases[i]?.weakness.isInformational)),
      risks: new Map(findings.flatMap((each, i) => {
        const risk = cases[i]?.weakness.risk;
        return risk === undefined ? [] : [[each, risk] as const];
      })),
      unusedAcceptedLines: unused.map(({ line }) => line),
    },
    inputFiles: findings.length === 0 ? {} : input.files,
  };
}

/** Returns false if `--only` selects nothing that has pods, as with a budget or a Service that matches none. */
function selectsPods(input: SurveyInput, { hasWorkload, hasObjectOf }: Selection): boolean {
  const { workloads, objects } = input.application;
  const templated = objects.filter(({ object }) => podPartOf(object) !== undefined);
  return workloads.some(hasWorkload) || unjudgeableOf(input).some(hasObjectOf) ||
    templated.some((each) => hasObjectOf({ blamed: named(each) }));
}

/** Returns a sentence if the survey has judged nothing. */
function nothingJudgedTexts(
  isAnyJudged: boolean,
  trials: readonly LossTrial[],
  drains: readonly TriedDrain[],
): string[] {
  if (!isAnyJudged) return ["No workload was judged."];
  if (trials.length > 0 && trials.every(({ evidence }) => evidence.some(({ isInconclusive }) => isInconclusive))) {
    return ["No scaling was judged, and no other loss was tried."];
  }
  // A DaemonSet counts as judged even then, because no drain evicts its pods.
  const isNoDrainJudged = drains.some(({ mayBeDeniedBy }) => mayBeDeniedBy.length > 0) &&
    !drains.some(({ evicts, mayBeDeniedBy }) => evicts && mayBeDeniedBy.length === 0);
  return isNoDrainJudged && trials.every(({ loss }) => drainsNodes(loss))
    ? ["No drain was judged, and no other loss was tried."]
    : [];
}

/** @throws CliError that names the custom resources, if the input has nothing else */
function requireWorkloads(input: SurveyInput, paths: readonly string[]): void {
  if (input.application.workloads.some(({ replicas }) => replicas !== 0)) return;
  const source = paths.length > 0 ? paths.join(", ") : input.cluster.from;
  const hidden = unjudgeableOf(input);
  const kinds = namesText(hidden.map(({ blamed }) => blamed.object.kind ?? ""));
  throw usageError(
    `A survey needs a Deployment, StatefulSet or DaemonSet with pods, and ${source} has none`,
    hidden[0] && { hint: `no operator runs for its objects of these kinds: ${kinds}. ${hidden[0].remedy.advice}` },
  );
}

function excusesOf({ standing, trials, model: { scene } }: Examination): string[] {
  const damages = [...standing, ...trials.flatMap((each) => each.damages)];
  return [...new Set(damages.flatMap((each) => excuseFor(each, scene.subject) ?? []))].sort();
}

export function isFailing({ severity, accepted }: Finding, failOn: Severity): boolean {
  return accepted === null && (severity === "error" || failOn === "warning");
}

function findingOf(
  { weakness, loss, losses, outage, impact }: Case,
  trial: RemedyTrial | undefined,
  { fileName, input }: { readonly fileName: string; readonly input: SurveyInput },
): Omit<Finding, "accepted" | "experiment"> {
  const { cause, severity, explanation, remedy, damage, workload, blamed: { name: object, namespace, file, line } } =
    weakness;
  const name = `remedies/${fileName}`;
  const files = (trial?.removesFinding ? remedy.patches : []).map((each, i) =>
    patchFileOf(each, i === 0 ? name : name.replace(/\.yaml$/, `.${i + 1}.yaml`), input)
  );
  const patch: Patch | null = trial?.removesFinding
    ? {
      name,
      text: files.map(({ text }) => text).join("---\n"),
      files,
      after: { outage: trial.outage, impact: trial.impact },
      nextErrors: trial.nextErrors,
      ...loss.isWorstPlacement && files.some(({ text }) => text.includes("ScheduleAnyway")) && { isPreference: true },
    }
    : null;
  return {
    cause,
    severity,
    explanation: explanation + (isUncertain(weakness) ? " That depends on the order in which the pods arrive." : ""),
    object,
    namespace,
    file,
    line,
    traffic: trafficOf(weakness),
    workload: workload?.name ?? "",
    damage: damage?.kind ?? null,
    ...isUncertain(weakness) && { dependsOnOrder: true },
    remedy: remedy.advice,
    ...trial?.whyUnsafe !== undefined && { whyPatchUnsafe: trial.whyUnsafe },
    losses,
    outage,
    impact: impact && markedImpact(impact, damage?.evidence),
    patch,
    isPatchRejected: trial?.removesFinding === false,
  };
}

function patchFileOf(patch: KubeObject, name: string, { application }: SurveyInput): PatchFile {
  const isNew = patch.kind === "PodDisruptionBudget" && !application.budgets.some(({ name }) => name === nameOf(patch));
  const comment = isNew ? "# This is a whole object, to be added to the manifests, and no patch.\n" : "";
  // Kubernetes reads YAML 1.1, in which a label such as `yes` is a boolean unless it has quotes.
  const text = stringify(patch, { aliasDuplicateObjects: false, compat: "yaml-1.1" });
  return { name, text: comment + text, isNewObject: isNew };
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
  return [...Map.groupBy(new Set(notes), withoutHeadlessService)].map(([rest, own]) =>
    own.length === 1 ? own.join() : `Each of ${namesText(own.map((note) => note.slice(0, -rest.length)))}${rest}`
  );
}
