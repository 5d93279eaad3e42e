/** Adds times and failed requests to what placement has found, with one run for each distinct kind of outage. */
import { must } from "../../../base/assert.ts";
import { nameOf } from "../../objects/objects.ts";
import type { Evidence } from "../evidence.ts";
import { applicationOf, type Fields, type Workload } from "../input/application.ts";
import type { SurveySubject } from "../input/input.ts";
import { cutContainerOf } from "../input/workloads.ts";
import { followsRecovery, isOutage, losesControlPlane, type Loss, lossSteps, targetOf } from "../losses.ts";
import { type Behaviour, behaviourOf, clusterOfCopies, copyOf, lostNode } from "./copies.ts";
import type { RunEvidence } from "./recording.ts";
import { batchesOf, type LossRunResult, routesByNode, type Runner } from "./runner.ts";
import type { SavedState } from "./saved_state.ts";

type Event = "kill" | "terminate" | "drain";

/** A kind of outage, with one of the cases that have it. */
interface Need {
  readonly key: string;
  readonly event: Event;
  readonly behaviour: Behaviour;
  readonly evidence: Evidence;
  /** Whether the workload is down and comes back, for which a run must wait. */
  readonly isAwaited: boolean;
  /** Whether the loss itself is run on the installed workload, and no copy. */
  readonly isOriginal: boolean;
}

/** The results for copies by their kind of outage. They hold for every examination of one survey. */
export type CopyResults = Map<string, RunEvidence>;

export interface TimingContext {
  readonly subject: SurveySubject;
  readonly runner: Runner;
  readonly state: SavedState | undefined;
  readonly copyResults: CopyResults;
}

export class Timing {
  readonly #context: TimingContext;
  readonly #originalResults = new Map<string, RunEvidence>();
  readonly #behaviours = new Map<string, { readonly behaviour: Behaviour; readonly text: string }>();
  readonly notes: string[] = [];
  /** Why some kinds of outages have no times. */
  readonly problems = new Set<string>();

  constructor(context: TimingContext) {
    this.#context = context;
  }

  /** Returns the runs that these cases need. */
  runsFor(all: readonly Evidence[]): (() => Promise<void>)[] {
    const { originals = [], copies = [] } = Object.groupBy(
      all.flatMap((each) => this.#needsOf(each)).filter(({ key }) => !this.#context.copyResults.has(key)),
      ({ isOriginal }) => isOriginal ? "originals" : "copies",
    );
    const batched = (needs: readonly Need[]) =>
      batchesOf(needs.map((each) => [each]), ({ evidence }) => evidence.workload);
    const byEvent = Map.groupBy(distinct(copies), ({ event }) => event);
    return [
      ...covering(originals).flatMap(batched).map((needs) => () => this.#runOriginals(needs)),
      ...[...byEvent].flatMap(([event, own]) => batched(own).map((needs) => () => this.#runCopies(event, needs))),
    ];
  }

  withTimes(evidence: Evidence): Evidence {
    const [run, ifDeleted] = this.#needsOf(evidence)
      .map(({ key }) => this.#originalResults.get(key) ?? this.#context.copyResults.get(key));
    if (run === undefined) return evidence;
    // The copy of a workload that has standbys has a second pod in their place.
    const downMsOf = ({ lowest, shortMs, times }: RunEvidence) =>
      evidence.lowest > 0 ? 0 : lowest > 0 ? shortMs : times.downMs;
    const requests = run.times.requests.map((each) => {
      const service = evidence.workload.services[run.workload.services.indexOf(each.service)];
      return { ...each, service: must(service, "equal behaviours have equal Services") };
    });
    const isEstimate = run.workload !== evidence.workload || run.loss !== evidence.loss;
    const downMsIfDeleted = ifDeleted && downMsOf(ifDeleted);
    return { ...evidence, times: { ...run.times, requests, isEstimate, downMs: downMsOf(run), downMsIfDeleted } };
  }

  /** Returns the kind of outage that a case has, and then the same for a terminated machine if that differs. */
  #needsOf(evidence: Evidence): Need[] {
    const { subject, state } = this.#context;
    const { loss, workload, before, spared, lowest, after, isServed, ifDeleted } = evidence;
    const isSingle = followsRecovery(loss) && loss.kind !== "upgrade";
    const hasEffects = workload.services.length > 0 || loss.kind === "drain" && cutContainerOf(workload) !== undefined;
    if (lowest >= before || lowest > 0 && !(isSingle && hasEffects)) return [];
    // The victim of a preemption is deleted gracefully, as in a drain.
    const first = isOutage(loss) && spared === lowest ? "kill" : "drain";
    const isInstalled = isSingle && !subject.hasRealNodes && workload.object.spec !== undefined &&
      state?.groupOf(workload) !== undefined;
    const needOf = (event: Event, returns: boolean, isOriginal: boolean): Need => {
      const hit = { isDown: lowest === 0, isServed, returns };
      const { behaviour, text } = this.#behaviours.getOrInsertComputed(`${workload.name} ${Object.values(hit)}`, () => {
        const behaviour = behaviourOf(workload, hit);
        return { behaviour, text: JSON.stringify(behaviour) };
      });
      const circumstances = isOriginal ? this.#circumstancesOf(evidence) : "";
      const isAwaited = hit.isDown && returns && event !== "drain" && (!isOriginal || after === before);
      return {
        key: `${event} ${isAwaited} ${circumstances} ${text}`,
        event,
        behaviour,
        evidence,
        isAwaited,
        isOriginal,
      };
    };
    const isTerminated = first === "kill" && lowest === 0 && (ifDeleted?.after ?? 0) > 0;
    return [needOf(first, after > 0, isInstalled), ...isTerminated ? [needOf("terminate", true, false)] : []];
  }

  /** Returns what else the figures of an installed workload depend on. */
  #circumstancesOf({ loss, workload, before, lowest, after }: Evidence): string {
    const isPlain = workload.services.every((each) => each.workloads.length === 1 && !routesByNode(each));
    const { subject } = this.#context;
    return [
      loss.kind,
      losesControlPlane(loss, subject),
      workload.object.kind,
      before,
      lowest,
      after,
      isPlain || workload.name,
    ]
      .join();
  }

  async #runOriginals(needs: readonly Need[]): Promise<void> {
    const { runner, state } = this.#context;
    const { loss } = must(needs[0], "a batch has a member").evidence;
    const workloads = needs.map(({ evidence }) => evidence.workload);
    const steps = [...lossSteps(loss, targetOf(loss), workloads), ...waitsFor(workloads, needs)];
    const result = await runner.run({
      loss,
      workloads,
      steps,
      cluster: must(state, "it is installed").partFor(workloads),
    });
    this.notes.push(...result?.notes ?? []);
    this.#keep(result, workloads, needs, this.#originalResults);
  }

  async #runCopies(event: Event, needs: readonly Need[]): Promise<void> {
    const { subject, runner, copyResults } = this.#context;
    const cluster = clusterOfCopies(subject, needs.flatMap(({ behaviour }, i) => copyOf(behaviour, `copy-${i}`)));
    const byName = new Map(applicationOf(cluster.objects).workloads.map((each) => [each.object.metadata?.name, each]));
    const workloads = needs.map((_, i) => must(byName.get(`copy-${i}`), "each has a copy"));
    const loss: Loss = { name: event, kind: event === "drain" ? "drain" : "node", place: lostNode };
    const first = event === "terminate" ? [{ terminate: lostNode }] : lossSteps(loss, lostNode, workloads);
    const result = await runner.run({ loss, workloads, cluster, steps: [...first, ...waitsFor(workloads, needs)] });
    this.#keep(result, workloads, needs, copyResults);
  }

  #keep(
    result: LossRunResult | null,
    workloads: readonly Workload[],
    needs: readonly Need[],
    results: CopyResults,
  ): void {
    for (const [i, { key, evidence: { loss } }] of result === null ? [] : needs.entries()) {
      const found = result?.evidence.find(({ workload }) => workload === workloads[i]);
      if (found !== undefined) results.set(key, found);
      else {this.problems.add(
          `The ${loss.name} could not be timed: ${result?.problem ?? "a workload had no ready pod"}`,
        );}
    }
  }
}

function distinct(needs: readonly Need[]): Need[] {
  return [...Map.groupBy(needs, ({ key }) => key).values()].flatMap((own) => own.slice(0, 1));
}

/** Returns few losses that together show every kind of outage, each with the kinds that it is run for. */
function covering(needs: readonly Need[]): Need[][] {
  const chosen: Need[][] = [];
  let open = [...Map.groupBy(needs, ({ evidence }) => evidence.loss).values()].map(distinct);
  while (open.length > 0) {
    const best = open.reduce((a, b) => b.length > a.length ? b : a);
    const keys = new Set(best.map(({ key }) => key));
    chosen.push(best);
    open = open.map((own) => own.filter(({ key }) => !keys.has(key))).filter(({ length }) => length > 0);
  }
  return chosen;
}

/** A run ends soon after the evictions, which is too early for a slow pod. A lost pod counts as ready for a minute. */
function waitsFor(workloads: readonly Workload[], needs: readonly Need[]): Fields[] {
  const awaited = workloads.filter((_, i) => needs[i]?.isAwaited);
  return awaited.length === 0
    ? []
    : [{ sleep: "90s" }, ...awaited.map(({ object }) => ({ wait: nameOf(object), timeout: "20m" }))];
}
