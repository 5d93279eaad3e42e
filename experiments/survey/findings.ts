/** Explains the damage of all losses, and merges the weaknesses into one finding for each object and cause. */
import { must } from "../../base/assert.ts";
import { dataNotPersistent } from "./causes/data_not_persistent.ts";
import { causes as allCauses } from "./causes/mod.ts";
import { notJudged } from "./causes/not_judged.ts";
import { updateIncomplete } from "./causes/update_incomplete.ts";
import { namesText } from "./coverage.ts";
import { type UnjudgedDrain, unjudgedDrainsOf } from "./eviction_policies.ts";
import type { Evidence, TrafficFigures } from "./evidence.ts";
import type { Examination, LossTrial, Unfinished } from "./examination.ts";
import { doubtsOf, explain } from "./explain.ts";
import { followsRecovery, installation, type Loss } from "./losses.ts";
import { advice } from "./remedies/remedies.ts";
import type { Selection } from "./selection.ts";
import type { Cause, Weakness } from "./weakness.ts";

export interface FindingOutage extends TrafficFigures {
  readonly loss: string;
  readonly traffic: string;
  /** The causes in the input. Without any, an excuse covers the failures. */
  readonly causes: readonly string[];
  /** It is present if the figures are those of a small copy, or of another loss or workload that behaves alike. */
  readonly isEstimate?: true;
}

/** The effect of a loss on the ready pods of a workload. */
export interface Impact extends Pick<Evidence, "before" | "lowest" | "after"> {
  readonly loss: string;
  readonly workload: string;
  readonly namespace: string;
  readonly downMs: number;
  /** The reason why a pod could not start at the end, or "". */
  readonly obstacle: string;
  /** The same for machines that are terminated and whose Nodes are deleted. The time is null if no pod returns. */
  readonly ifTerminated?: { readonly after: number; readonly downMs: number | null };
}

/** The effect of one loss on a workload and on its Service. Either is null if it was not followed. */
export interface Effect {
  readonly outage: FindingOutage | null;
  readonly impact: Impact | null;
}

export interface Sighting {
  readonly weakness: Weakness;
  readonly loss: Loss;
}

/** A weakness with the loss that shows it best. */
export interface Case extends Sighting, Effect {
  /** The names of all losses that show it, with that one first. */
  readonly losses: readonly string[];
}

export function sightingsOf(
  { standing, trials, unfinished, model }: Examination,
  selection: Selection,
  causes: readonly Cause[] = allCauses,
): Sighting[] {
  const { scene } = model;
  const loss = scene.subject.isRunning ? { ...installation, name: "present state" } : installation;
  // Doubts about data, about an update, and about the replacements of running pods concern every loss.
  const ofLosses = causes.filter((each) =>
    each === dataNotPersistent || each === updateIncomplete || scene.subject.isRunning && each === notJudged
  );
  const doubts = doubtsOf(scene, selection.hasLoss(installation) ? causes : ofLosses);
  const ofInput = [...standing.flatMap((each) => explain(each, scene, causes)), ...doubts]
    .flatMap((each) => selection.hasObjectOf(each) ? each : each.ofRelease ? { ...each, ...each.ofRelease } : []);
  return [
    ...ofInput.map((weakness) => ({ weakness, loss })),
    ...unfinished.map(sightingOfUnfinished),
    ...unjudgedDrainsOf({ trials, model }).map(sightingOfUnjudgedDrain),
    // A lost control plane concerns every workload that has lost a pod with it.
    ...trials.flatMap(({ loss, evidence, damages }) =>
      damages.flatMap((each) => explain(each, scene, causes))
        .filter((each) => evidence.length > 0 || selection.hasObjectOf(each))
        .map((weakness) => ({ weakness, loss }))
    ),
  ];
}

function sightingOfUnfinished({ loss, workload, sentence }: Unfinished): Sighting {
  const weakness: Weakness = {
    cause: notJudged.name,
    damage: undefined,
    blamed: workload,
    workload,
    severity: "warning",
    explanation: sentence.replace(/\.?$/, "."),
    remedy: advice("Run its experiment with a longer timeout, to see whether it finishes."),
  };
  return { weakness, loss };
}

function sightingOfUnjudgedDrain({ loss, workload, bindings }: UnjudgedDrain): Sighting {
  const weakness: Weakness = {
    cause: notJudged.name,
    damage: undefined,
    blamed: workload,
    workload,
    severity: "warning",
    explanation: `Bindings of admission policies may deny the eviction of its pods, and were not evaluated: ${
      namesText(bindings)
    }.`,
    remedy: advice("Ask the cluster with `kubectl drain NODE --ignore-daemonsets --dry-run=server`."),
  };
  return { weakness, loss };
}

export function isUncertain({ damage }: Weakness): boolean {
  return damage?.evidence?.uncertain?.includes(damage.kind) ?? false;
}

/** Returns the name of the Service whose requests show a weakness, or "". */
export function trafficOf({ damage }: Weakness): string {
  return (damage?.kind === "failed requests" ? damage : damage?.evidence?.times?.requests[0])?.service.name ?? "";
}

export function impactOf({ loss, workload, before, lowest, after, obstacle, ifDeleted, times }: Evidence): Impact {
  return {
    loss: loss.name,
    workload: workload.name,
    namespace: workload.namespace,
    before,
    lowest,
    after,
    downMs: times?.downMs ?? 0,
    obstacle: obstacle?.text ?? "",
    ...ifDeleted && (lowest === 0 || ifDeleted.after !== after) &&
      {
        ifTerminated: {
          after: ifDeleted.after,
          downMs: ifDeleted.after === 0 ? null : times?.downMsIfDeleted ?? times?.downMs ?? 0,
        },
      },
  };
}

/** Derives the figures of the losses, with the causes of each outage. */
export class Effects {
  readonly #sightings: ReadonlyMap<Evidence | undefined, readonly Sighting[]>;

  constructor(sightings: readonly Sighting[]) {
    this.#sightings = Map.groupBy(sightings, ({ weakness }) => weakness.damage?.evidence);
  }

  of(evidence: Evidence | undefined, traffic: string): Effect {
    if (evidence === undefined) return { outage: null, impact: null };
    return {
      outage: this.#outagesOf(evidence).find((each) => each.traffic === traffic) ?? null,
      impact: impactOf(evidence),
    };
  }

  /** Returns one row for each workload and Service. The full simulation's figures win over those of placement. */
  rowsOf({ evidence }: LossTrial): { readonly impacts: Impact[]; readonly outages: FindingOutage[] } {
    const latest = [...new Map(evidence.map((each) => [each.workload, each])).values()];
    const byService = Map.groupBy(latest.flatMap((each) => this.#outagesOf(each)), ({ traffic }) => traffic);
    const outages = [...byService.values()].map((own) => ({
      ...own.reduce((a, b) => b.failed > a.failed ? b : a),
      causes: [...new Set(own.flatMap(({ causes }) => causes))],
    }));
    return { impacts: latest.map(impactOf), outages };
  }

  #outagesOf(evidence: Evidence): FindingOutage[] {
    const { loss, times, obstacle } = evidence;
    const weaknesses = this.#sightings.get(evidence)?.map(({ weakness }) => weakness) ?? [];
    return (times?.requests ?? []).map(({ service, figures }) => {
      const own = weaknesses.filter(({ damage }) => damage?.kind !== "failed requests" || damage.service === service);
      const reasons = [
        ...own.map(({ cause }) => cause),
        ...obstacle?.kind === "control plane" ? ["the control plane is lost too"] : [],
      ];
      return {
        loss: loss.name,
        traffic: service.name,
        ...figures,
        causes: [...new Set(reasons)],
        ...times?.isEstimate && { isEstimate: true },
      };
    });
  }
}

/** Whole seconds without any response or ready pod count first, then the ready pods, and then the failed requests. */
export function worseFirst(a: Partial<Effect>, b: Partial<Effect>): number {
  const downS = ({ outage, impact }: Partial<Effect>) => Math.floor((outage?.gapMs ?? impact?.downMs ?? 0) / 1_000);
  const lostShare = ({ impact }: Partial<Effect>) => impact?.before ? 1 - impact.lowest / impact.before : 0;
  return downS(b) - downS(a) || lostShare(b) - lostShare(a) || (b.outage?.failed ?? 0) - (a.outage?.failed ?? 0);
}

/** Returns the cases with errors first, then by cause, and within a cause the worst first. */
export function casesOf(sightings: readonly Sighting[]): Case[] {
  const effects = new Effects(sightings);
  const isWarning = ({ weakness }: Sighting) => Number(weakness.severity === "warning");
  const groups = Map.groupBy(
    withoutRepetitions(sightings),
    ({ weakness }) => `${weakness.blamed.name} ${weakness.cause}`,
  );
  const cases = [...groups.values()].map((own) => {
    const sorted = own.map((each) => ({
      ...each,
      ...effects.of(each.weakness.damage?.evidence, trafficOf(each.weakness)),
    }))
      .sort((a, b) => isWarning(a) - isWarning(b) || complexityOf(a) - complexityOf(b) || worseFirst(a, b));
    return { ...must(sorted[0], "a group has a member"), losses: [...new Set(sorted.map(({ loss }) => loss.name))] };
  });
  const rankOf = ({ weakness }: Sighting) => allCauses.findIndex(({ name }) => name === weakness.cause);
  return cases.sort((a, b) => isWarning(a) - isWarning(b) || rankOf(a) - rankOf(b) || worseFirst(a, b));
}

/** Leaves out what only repeats a finding of the same workload, such as a harder way to take it down. */
function withoutRepetitions(sightings: readonly Sighting[]): Sighting[] {
  const workloadsWith = (test: (each: Sighting) => boolean) =>
    new Set(
      sightings.filter((each) => each.weakness.severity === "error" && test(each)).map(({ weakness }) =>
        weakness.workload
      ),
    );
  const down = workloadsWith(({ weakness, loss }) =>
    weakness.damage?.kind === "down" && !loss.isWorstPlacement && !loss.isInRollout
  );
  const misbudgeted = workloadsWith(({ weakness }) =>
    weakness.damage === undefined && weakness.blamed.object.kind === "PodDisruptionBudget"
  );
  const short = new Set(
    sightings.flatMap(({ weakness: { damage } }) => damage?.kind === "short" ? damage.evidence : []),
  );
  return sightings.filter(({ weakness: { damage, workload, severity }, loss }) =>
    !(damage?.kind === "not evicted" && severity === "warning" && short.has(damage.evidence)) &&
    !(damage?.kind === "down" && loss.isInRollout && down.has(workload)) &&
    !(damage?.kind === "several evicted" && misbudgeted.has(workload))
  );
}

/** A rollout shows a missing probe or hook by itself, whereas a lost node fails requests in any case. */
function complexityOf({ loss, weakness }: Sighting): number {
  const kind = weakness.damage?.kind;
  if (weakness.damage?.kind === "failed requests" && weakness.damage.failure === "late" && followsRecovery(loss)) {
    return -3;
  }
  // A rollout away from a full node repeats a finding whatever the scheduler prefers.
  if (loss.kind === "rollout" && loss.workloads !== undefined) return kind === "stuck" ? -2 : 1;
  if (kind === "failed requests" && !loss.isInRollout && (loss.kind === "rollout" || loss.kind === "drain")) {
    return loss.kind === "rollout" ? -2 : -1;
  }
  return (isUncertain(weakness) ? 8 : 0) + (loss.isInRollout ? 4 : 0) + (loss.isWorstPlacement ? 2 : 0) +
    (loss.kind === "zone" || loss.kind === "upgrade" ? 1 : 0);
}
