/** The facts about each loss that the reports need, so that none of them has to read a loss's name. */
import type { Evidence } from "../evidence.ts";
import type { LossTrial } from "../examination.ts";
import { excuseFor } from "../excuses.ts";
import type { Impact } from "../findings.ts";
import type { SurveySubject } from "../input/input.ts";
import type { Loss } from "../losses.ts";

export interface TriedLoss extends Pick<Loss, "name" | "kind" | "place" | "isInRollout" | "isWorstPlacement"> {
  /** The workloads with a pod whose eviction was refused. */
  readonly notEvicted: readonly string[];
}

export interface ReportedImpact extends Impact {
  /** It is present if the times are those of a small copy, or of another loss or workload that behaves alike. */
  readonly isEstimate?: true;
  /** It is present if the workload had no ready pod, and excuses cover all its damage. */
  readonly isExcused?: true;
}

export function triedLossOf(
  { loss: { name, kind, place, isInRollout, isWorstPlacement }, damages }: LossTrial,
): TriedLoss {
  const notEvicted = [...new Set(damages.flatMap((each) => each.kind === "not evicted" ? each.workload.name : []))];
  return {
    name,
    kind,
    place,
    ...isInRollout && { isInRollout },
    ...isWorstPlacement && { isWorstPlacement },
    notEvicted,
  };
}

export function markedImpact(impact: Impact, evidence: Evidence | undefined): ReportedImpact {
  return impact.lowest === 0 && evidence?.times?.isEstimate ? { ...impact, isEstimate: true } : impact;
}

export function markedImpacts(
  impacts: readonly Impact[],
  { evidence, damages }: LossTrial,
  subject: SurveySubject,
): ReportedImpact[] {
  const latest = new Map(evidence.map((each) => [each.workload.name, each]));
  const damaged = new Set(
    damages.filter((each) => each.evidence?.lowest === 0 && excuseFor(each, subject) === undefined)
      .map(({ workload }) => workload?.name),
  );
  return impacts.map((each) => {
    const marked = markedImpact(each, latest.get(each.workload));
    return each.lowest === 0 && !damaged.has(each.workload) ? { ...marked, isExcused: true } : marked;
  });
}
