/** Merges the weaknesses of all runs into one finding for each object and cause. */
import { must } from "../../base/assert.ts";
import type { Examination } from "./examination.ts";
import type { Subject } from "./input.ts";
import { installation, losesControlPlane, type Loss } from "./losses.ts";
import type { ReplicaFigures, TrafficFigures, Trial } from "./trials.ts";
import { type Cause, causes, simpleCauses, type Weakness } from "./weakness.ts";

export interface Outage extends Omit<TrafficFigures, "name"> {
  readonly loss: string;
  readonly traffic: string;
  /** The causes in the manifests. Without any, only the requests to a lost pod failed, until its node was NotReady. */
  readonly causes: readonly string[];
}

export interface Impact extends ReplicaFigures {
  readonly loss: string;
}

/** The effect of one loss on a workload and on its Service. Either is null if the run did not follow it. */
export interface Effect {
  readonly outage: Outage | null;
  readonly impact: Impact | null;
}

/** A weakness with the loss that shows it best. */
export interface Case extends Effect {
  readonly weakness: Weakness;
  readonly loss: Loss;
  /** The names of all losses that show it, with that one first. */
  readonly losses: readonly string[];
}

/** The causes that fail some requests while the Service still has pods. */
export const partialCauses: readonly Cause[] = [
  "no readiness probe",
  "no preStop",
  "unready pods published",
  "local traffic policy",
];

export function outagesOf({ loss, weaknesses, traffic }: Trial, subject: Subject): Outage[] {
  const byWorkload = Map.groupBy(weaknesses, ({ workload }) => workload);
  const services = new Map(subject.application.services.map((each) => [each.name, each]));
  return traffic.map(({ name, ...figures }) => {
    const own = services.get(name)?.workloads.flatMap((each) => byWorkload.get(each.name) ?? []) ?? [];
    const named = own.filter(({ cause, traffic }) => traffic === name || !partialCauses.includes(cause));
    const reasons = [
      ...named.map(({ cause }) => cause),
      ...losesControlPlane(loss, subject) ? ["the control plane is lost too"] : [],
    ];
    return { loss: loss.name, traffic: name, ...figures, causes: [...new Set(reasons)] };
  });
}

export function impactsOf({ loss, replicas }: Trial): Impact[] {
  return replicas.map((each) => ({ loss: loss.name, ...each }));
}

/** Returns a function that finds what a run did to a weakness's workload and Service. */
export function effectsIn(trial: Trial, subject: Subject): (weakness: Weakness) => Effect {
  const outages = new Map(outagesOf(trial, subject).map((each) => [each.traffic, each]));
  const impacts = new Map(impactsOf(trial).map((each) => [each.workload, each]));
  return ({ traffic, workload }) => ({ outage: outages.get(traffic) ?? null, impact: impacts.get(workload) ?? null });
}

/** Whole seconds without any response or ready pod count first, then the ready pods, and then the failed requests. */
export function worseFirst(a: Partial<Effect>, b: Partial<Effect>): number {
  const downS = ({ outage, impact }: Partial<Effect>) => Math.floor((outage?.gapMs ?? impact?.downMs ?? 0) / 1_000);
  const lostShare = ({ impact }: Partial<Effect>) => impact ? 1 - impact.lowest / impact.before : 0;
  return downS(b) - downS(a) || lostShare(b) - lostShare(a) || (b.outage?.failed ?? 0) - (a.outage?.failed ?? 0);
}

/** Returns the cases with errors first, then by cause, and within a cause the worst first. */
export function casesOf({ installed, trials }: Examination, subject: Subject): Case[] {
  const standing = subject.isRunning ? { ...installation, name: "present state" } : installation;
  const all = [
    ...installed.map((weakness) => ({ weakness, loss: standing, outage: null, impact: null })),
    ...trials.flatMap((trial) => {
      const effectOf = effectsIn(trial, subject);
      return trial.weaknesses.map((weakness) => ({ weakness, loss: trial.loss, ...effectOf(weakness) }));
    }),
  ];
  const workloadsWith = (test: (each: typeof all[number]) => boolean) =>
    new Set(all.filter(test).map(({ weakness }) => weakness.workload));
  // These findings would only repeat a simpler one of the same workload.
  const down = workloadsWith(({ weakness, loss }) => simpleCauses.includes(weakness.cause) && !loss.isWorstPlacement);
  const misbudgeted = workloadsWith(({ weakness }) =>
    weakness.cause === "budget selects nothing" && weakness.severity === "error"
  );
  const distinct = all.filter(({ weakness: { cause, workload }, loss }) =>
    !(cause === "no replica left" && loss.isInRollout && down.has(workload)) &&
    !(cause === "no budget" && misbudgeted.has(workload))
  );
  const isWarning = ({ weakness }: { readonly weakness: Weakness }) => Number(weakness.severity === "warning");
  const cases = [...Map.groupBy(distinct, ({ weakness }) => `${weakness.object} ${weakness.cause}`).values()].map(
    (own) => {
      const sorted = own.toSorted((a, b) =>
        isWarning(a) - isWarning(b) || complexityOf(a) - complexityOf(b) || worseFirst(a, b)
      );
      return { ...must(sorted[0], "a group has a member"), losses: [...new Set(sorted.map(({ loss }) => loss.name))] };
    },
  );
  const order = Object.keys(causes);
  return cases.sort((a, b) =>
    isWarning(a) - isWarning(b) || order.indexOf(a.weakness.cause) - order.indexOf(b.weakness.cause) || worseFirst(a, b)
  );
}

/** A rollout shows a missing probe or hook by itself, whereas a lost node fails requests in any case. */
function complexityOf({ loss, weakness }: Pick<Case, "loss" | "weakness">): number {
  // A rollout away from a full node repeats a finding whatever the scheduler prefers.
  if (loss.kind === "rollout" && loss.workloads !== undefined) return weakness.cause === "volume blocks" ? -1 : 1;
  if (loss.kind === "rollout") return partialCauses.includes(weakness.cause) ? -1 : 0;
  return (loss.isInRollout ? 4 : 0) + (loss.isWorstPlacement ? 2 : 0) +
    (loss.kind === "zone" || loss.kind === "upgrade" ? 1 : 0);
}
