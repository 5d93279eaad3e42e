/** Tries the patches. One is offered only if its damage is gone, and if no workload is worse off with it. */
import type { KubeObject } from "../../../api/meta.ts";
import { CliError } from "../../../cluster/system/portable.ts";
import { nameOf } from "../../objects/objects.ts";
import type { Damage } from "../damage.ts";
import type { Evidence } from "../evidence.ts";
import { type Examination, type ExaminationOptions, examine } from "../examination.ts";
import {
  type Case,
  casesOf,
  type Effect,
  Effects,
  isUncertain,
  type Sighting,
  sightingsOf,
  trafficOf,
  worseFirst,
} from "../findings.ts";
import type { Workload } from "../input/application.ts";
import { hasProbe } from "../input/workloads.ts";
import { followsRecovery, isOutage, type Loss } from "../losses.ts";
import { unsafeRolloutsOf } from "./patch_rollouts.ts";
import { patchedSubject } from "./patched_subject.ts";

export interface RemedyTrial extends Effect {
  readonly removesFinding: boolean;
  /** The reason why applying the patch to a running cluster would fail or do harm. */
  readonly whyUnsafe?: string;
  /** The workload's errors that the trial has shown and the survey has not, such as one that the finding has hidden. */
  readonly nextErrors: readonly { readonly object: string; readonly cause: string }[];
}

interface Outcome {
  readonly examination: Examination;
  readonly sightings: readonly Sighting[];
}

/** The search for the one patch among many that does harm examines about this many pods, in at most this many trials. */
const searchLimits = { pods: 20_000, trials: 16 };

/** @param known the sightings of the survey itself */
export async function tryRemedies(
  cases: readonly Case[],
  { examination, sightings: known }: Outcome,
  options: Omit<ExaminationOptions, "onProgress"> & { readonly onProgress: (done: number, all: number) => void },
): Promise<{ readonly trials: ReadonlyMap<Case, RemedyTrial>; readonly runs: number }> {
  const tester = new Tester(examination, known, { ...options, fullSimulation: false, onProgress: () => {} });
  const rounds = roundsOf(cases);
  for (const [i, round] of rounds.entries()) {
    options.onProgress(i, rounds.length);
    const safe = examination.model.scene.subject.isRunning ? await tester.withoutUnsafe(round) : round;
    if (safe.length > 0) await tester.test(safe);
  }
  return tester;
}

/** The patches of one cause change different objects, so they are tried together, with the cases that have the same patch. */
function roundsOf(cases: readonly Case[]): Case[][] {
  const patched = cases.filter(({ weakness }) => weakness.remedy.patches.length > 0);
  const alike = Map.groupBy(patched, ({ weakness }) => JSON.stringify(weakness.remedy.patches));
  return [...Map.groupBy(alike.values(), ([first]) => first?.weakness.cause).values()].map((own) => own.flat());
}

class Tester {
  readonly trials = new Map<Case, RemedyTrial>();
  runs = 0;
  readonly #original: Examination;
  readonly #known: Set<string>;
  readonly #knownErrors: ReadonlySet<string>;
  readonly #options: ExaminationOptions;
  #searchesLeft: number;

  constructor(original: Examination, known: readonly Sighting[], options: ExaminationOptions) {
    this.#original = original;
    this.#known = new Set(known.flatMap(knownHarmsOf));
    this.#knownErrors = new Set(known.filter(isError).map(findingKeyOf));
    this.#options = options;
    this.#searchesLeft = Math.min(searchLimits.trials, searchLimits.pods / original.model.contents.pods.length);
  }

  /** Rejects the patches whose own rollouts are unsafe, and returns the other cases. */
  async withoutUnsafe(round: readonly Case[]): Promise<Case[]> {
    const patchesOf = ({ weakness }: Case) => weakness.remedy.patches;
    const reasons = await unsafeRolloutsOf(this.#original.model, round.flatMap(patchesOf));
    for (const each of round) {
      const [whyUnsafe] = patchesOf(each).flatMap((patch) => reasons.get(nameOf(patch)) ?? []);
      if (whyUnsafe === undefined) continue;
      this.trials.set(each, { outage: null, impact: null, removesFinding: false, nextErrors: [], whyUnsafe });
    }
    return round.filter((each) => !this.trials.has(each));
  }

  async test(round: readonly Case[]): Promise<void> {
    const patches = round.flatMap(({ weakness: { remedy } }) => [...remedy.patches, ...remedy.responses ?? []]);
    const outcome = await this.#examine(round, patches);
    if (this.#options.signal.aborted) return;
    const harmed = outcome === null ? new Set([undefined]) : await this.#harmedIn(outcome, round);
    const harmsOthers = outcome === null || !harmed.isSubsetOf(new Set(round.map(workloadNameOf)));
    if ((harmsOthers || harmed.size > 1) && round.length > 1 && (this.#searchesLeft -= 2) >= 0) {
      const half = Math.ceil(round.length / 2);
      await this.test(round.slice(0, half));
      return await this.test(round.slice(half));
    }
    const judge = outcome && judgeIn(outcome);
    const newErrors = Map.groupBy(
      casesOf(outcome?.sightings.filter(isError) ?? []).filter((each) => !this.#knownErrors.has(findingKeyOf(each))),
      workloadNameOf,
    );
    for (const each of round) {
      const { isGone = false, outage = null, impact = null } = judge?.(each) ?? {};
      this.trials.set(each, {
        outage,
        impact,
        removesFinding: isGone && !harmsOthers && !harmed.has(workloadNameOf(each)),
        nextErrors: (newErrors.get(workloadNameOf(each)) ?? [])
          .map(({ weakness: { blamed, cause } }) => ({ object: blamed.name, cause })),
      });
    }
  }

  /** Returns the workloads that are worse off than without the patches. One that did not start could only gain. */
  async #harmedIn({ sightings }: Outcome, round: readonly Case[]): Promise<Set<string | undefined>> {
    const patched = new Set(round.map(workloadNameOf));
    const unstarted = new Set(
      round.filter(({ weakness }) => weakness.damage?.kind === "not started").map(workloadNameOf),
    );
    // A budget does not change what an outage takes, but only how many pods the workload is known to need.
    const hasOnlyBudgets = round.flatMap(({ weakness }) => weakness.remedy.patches)
      .every(({ kind }) => kind === "PodDisruptionBudget");
    const isNew = (each: Sighting) =>
      isHarm(each) && !(hasOnlyBudgets && isOutage(each.loss)) && !this.#known.has(harmOf(each)) &&
      !unstarted.has(workloadNameOf(each)) &&
      (each.weakness.severity === "error" || !patched.has(workloadNameOf(each)));
    // The survey may have left out the losses that show the same without any patch.
    const isNarrow = this.#options.selection.isNarrow || this.#original.state !== undefined;
    const baseline = isNarrow && sightings.some(isNew) ? await this.#examine(round, []) : null;
    for (const harm of baseline?.sightings.flatMap(knownHarmsOf) ?? []) this.#known.add(harm);
    return new Set(sightings.filter(isNew).map(workloadNameOf));
  }

  /** @returns null if the application does not start with the patches */
  async #examine(round: readonly Case[], patches: readonly KubeObject[]): Promise<Outcome | null> {
    const { state, model: { scene: { subject } } } = this.#original;
    const names = new Set(round.map(workloadNameOf));
    const groups = new Set(round.flatMap(({ weakness: { workload } }) => (workload && state?.groupOf(workload)) ?? []));
    const needsAll = subject.hasRealNodes || round.some(({ loss }) => loss.kind === "installation");
    const isKept = (workload: Workload) => {
      const group = state?.groupOf(workload);
      return names.has(workload.name) || group !== undefined && (needsAll || groups.has(group));
    };
    const sorts = new Set(round.map(({ loss }) => sortOf(loss)));
    const selection = { ...this.#options.selection, ...scopeOf(round, this.#original) };
    // A running cluster gets no rollout, so a drain must show the requests that fail for lack of a probe.
    const isTimed = ({ workload, loss }: Evidence) =>
      names.has(workload.name) &&
      (sorts.has(sortOf(loss)) || subject.isRunning && loss.kind === "drain" && !hasProbe(workload));
    // A loss that had ample room, and takes no pod of a patched workload or budget, ends as it did before.
    const targets = new Set(patches.map(nameOf));
    const isKnown = (loss: Loss, workloads: readonly Workload[]) =>
      subject.isRunning && !this.#options.selection.isNarrow && !this.#original.scarce.has(loss.name) &&
      !workloads.some(({ name, budgets }) => names.has(name) || budgets.some((each) => targets.has(each.name)));
    try {
      const examination = await examine(patchedSubject(subject, patches, isKept), {
        ...this.#options,
        selection,
        isTimed,
        isKnown,
      });
      this.runs += examination?.runs ?? 0;
      return examination && { examination, sightings: sightingsOf(examination, selection) };
    } catch (error) {
      if (error instanceof CliError) return null;
      throw error;
    }
  }
}

/**
 * Returns what a round must try: the kinds of losses that showed its cases, and those that its patches could make worse.
 * A changed workload must also get through the rollout of its next version.
 */
function scopeOf(
  round: readonly Case[],
  { model }: Examination,
): Pick<ExaminationOptions["selection"], "hasLoss" | "hasWorkload" | "hasObjectOf"> {
  const { hasRealNodes, isRunning } = model.scene.subject;
  const targets = new Set(round.flatMap(({ weakness }) => weakness.remedy.patches.map(nameOf)));
  const changesWorkload = model.workloads.some(({ object }) => targets.has(nameOf(object)));
  const names = new Set(round.map(workloadNameOf));
  const hasObjectOf = () => true;
  if (
    isRunning &&
    round.every(({ weakness: { damage } }) => damage?.kind === "failed requests" || damage?.kind === "killed")
  ) {
    // Probes and hooks move no pod, so the same losses hit the same pods.
    const losses = new Set(round.map(({ loss }) => loss.name));
    return { hasLoss: ({ name }) => losses.has(name), hasWorkload: ({ name }) => names.has(name), hasObjectOf };
  }
  const mayMakeQuorum = round.some(({ weakness }) => weakness.workload?.object.kind === "StatefulSet");
  const further = [
    "drain",
    "upgrade",
    ...changesWorkload ? [isRunning ? "installation" : "rollout"] : [],
    ...changesWorkload || mayMakeQuorum ? ["node", "zone"] : [],
  ];
  const sorts = new Set([...round.map(({ loss }) => sortOf(loss)), ...further.map((kind) => `${kind} false`)]);
  const isConcerned = ({ name, budgets }: Workload) =>
    names.has(name) || budgets.some((each) => targets.has(each.name));
  const concerned = new Set(model.workloads.filter(isConcerned).map(({ name }) => name));
  return {
    hasLoss: (loss) =>
      sorts.has(sortOf(loss)) && (!hasRealNodes || (loss.workloads?.some((name) => concerned.has(name)) ?? true)),
    hasWorkload: (each) => changesWorkload || concerned.has(each.name) || isConcerned(each),
    hasObjectOf,
  };
}

/** Returns a function that tells whether a case's damage is gone, whatever would explain it now, and what is left. */
function judgeIn({ examination, sightings }: Outcome): (found: Case) => Effect & { readonly isGone: boolean } {
  const { model, trials, problems } = examination;
  const effects = new Effects(sightings);
  const remaining = new Set(sightings.flatMap(marksOf));
  const evidence = Map.groupBy(trials.flatMap((each) => each.evidence), ({ workload }) => workload.name);
  const workloads = new Map(model.workloads.map((each) => [each.name, each]));
  return (found) => {
    const { weakness, loss } = found;
    const workload = workloads.get(workloadNameOf(found) ?? "");
    // The outage of a lost control plane is the same with any patch, and would hide what this one changes.
    const own = (evidence.get(workload?.name ?? "") ?? []).filter((each) => sortOf(each.loss) === sortOf(loss));
    const attended = own.filter(({ obstacle }) => obstacle?.kind !== "control plane");
    const [worst = effects.of(undefined, "")] = (attended.length > 0 ? attended : own)
      .map((each) => effects.of(each, trafficOf(weakness))).sort(worseFirst);
    const hasStarted = workload === undefined ? weakness.workload === undefined : model.podsOf(workload).length > 0 &&
      model.podsOf(workload).every((pod) => !pod.source.isNew || model.ready.has(pod));
    // A loss in a rollout is not run once it can no longer take all pods.
    const wasTried = own.length > 0 || loss.kind === "installation" || loss.isInRollout === true;
    return {
      ...worst,
      isGone: hasStarted && wasTried && problems.length === 0 && !marksOf(found).some((each) => remaining.has(each)),
    };
  };
}

function workloadNameOf({ weakness }: Sighting): string | undefined {
  return weakness.workload?.name;
}

function isError({ weakness }: Sighting): boolean {
  return weakness.severity === "error";
}

function findingKeyOf({ weakness: { blamed, cause } }: Sighting): string {
  return `${blamed.name} ${cause}`;
}

function sortOf({ kind, isInRollout = false }: Loss): string {
  return `${kind} ${isInRollout}`;
}

/** All ways of having too few ready pods at once count as one. */
function familyOf(damage: Damage): string {
  if (damage.kind === "failed requests") return `${damage.failure} ${damage.service.name}`;
  return ["down", "too few", "several evicted", "fills zone"].includes(damage.kind) ? "dip" : damage.kind;
}

/** Two sightings share a mark if they are the same finding, or the same damage in the same kind of loss. */
function marksOf({ weakness: { blamed, cause, damage }, loss }: Sighting): string[] {
  const marks = [`${blamed.name} ${cause}`, ...damage ? [`${damage.object.name} ${familyOf(damage)}`] : []];
  return marks.map((mark) => `${mark} ${sortOf(loss)}`);
}

/** A probe's absence shows only once a workload has several pods, and a tie or a worst placement is no effect of a patch. */
function isHarm({ weakness, loss }: Sighting): boolean {
  const kind = weakness.damage?.kind;
  return kind !== undefined && kind !== "failed requests" && kind !== "killed" && !isUncertain(weakness) &&
    (followsRecovery(loss) || loss.kind === "rollout" || loss.kind === "installation");
}

function harmOf({ weakness: { damage, severity } }: Sighting): string {
  return damage === undefined ? "" : `${damage.object.name} ${familyOf(damage)} ${severity}`;
}

/** After an error, a warning about the same damage is no worse. */
function knownHarmsOf(sighting: Sighting): string[] {
  return [harmOf(sighting), harmOf({ ...sighting, weakness: { ...sighting.weakness, severity: "warning" } })];
}
