/** Says what went wrong, and nothing about why. The verdict rests on this file, and a cause only explains its results. */
import type { Container, Pod, Service, ServicePort } from "../../api/gen/types.ts";
import type { Remark } from "../model/remark.ts";
import type { Evidence, LossEnding, LossFailure, RefusedEviction } from "./evidence.ts";
import type { Budget, Named, SurveyedService, Workload } from "./input/application.ts";
import type { Route } from "./input/routes.ts";
import { cutContainerOf, keptBy, majorityOf, selectorsMissingTemplateOf, whyQuorum } from "./input/workloads.ts";
import { followsRecovery, isOutage } from "./losses.ts";

interface OfLoss {
  readonly evidence: Evidence;
  readonly workload: Workload;
}

interface Details {
  /** A workload had no ready pod. */
  "down": OfLoss;
  /** It had no majority, or fewer pods than this budget asks for. */
  "too few": OfLoss & { readonly needs: number; readonly budget?: Budget };
  /** An upgrade took several of its pods at once. */
  "several evicted": OfLoss;
  /** Only the size of a stand-in zone kept its other pods out of that zone. */
  "fills zone": OfLoss;
  /** It did not get all its pods back. */
  "short": OfLoss & LossEnding;
  "stuck": OfLoss;
  /** A drain has finished, but has not emptied its node. */
  "back on node": OfLoss;
  "not evicted": OfLoss & { readonly refusal: RefusedEviction };
  "failed requests": OfLoss & { readonly service: SurveyedService; readonly failure: LossFailure };
  /** A container was killed before it had shut down. */
  "killed": OfLoss & { readonly container: Container };
  /** This Service or budget has selected a lost pod, and would not select one that is made from the template. */
  "deselected": OfLoss & { readonly by: Named };
  "endpoints lost": OfLoss & { readonly service: Named<Service> };
  "control plane lost": { readonly remark: Remark };
  /** The kinds from here on need no loss. This one has a pod that did not start, and all pods that have a node. */
  "not started": { readonly workload: Workload; readonly pod: Pod; readonly pods: readonly Pod[] };
  "not ready": { readonly workload: Workload };
  /** A workload of the cluster has lost pods to those of the manifests, or to pods that were pending. */
  "displaced": { readonly workload: Workload; readonly before: number; readonly after: number };
  "no endpoints": { readonly service: Named<Service> };
  /** A Service selects only some pods of a workload, and none of those is ready. */
  "no ready endpoints": { readonly service: Named<Service> };
  "no port": { readonly service: Named<Service>; readonly workload: Workload; readonly ports: readonly ServicePort[] };
  "no local endpoints": { readonly service: Named<Service>; readonly workload: Workload; readonly hosts: number };
  "no backend": { readonly route: Route; readonly backend: Named<Service> | undefined };
}

export type DamageKind = keyof Details;

export type Damage<K extends DamageKind = DamageKind> = {
  [Kind in K]: Details[Kind] & {
    readonly kind: Kind;
    /** The object that has suffered it. */
    readonly object: Named;
    readonly workload?: Workload;
    readonly evidence?: Evidence;
  };
}[K];

/** A function for some kinds of damage. */
export type ByDamage<Context, Result> = {
  readonly [K in DamageKind]?: (damage: Damage<K>, context: Context) => Result;
};

export function applyTo<K extends DamageKind, Context, Result>(
  functions: ByDamage<Context, Result>,
  damage: Damage<K>,
  context: Context,
): Result | undefined {
  return functions[damage.kind]?.(damage, context);
}

export function damagesOf(evidence: Evidence): Damage[] {
  const { loss, workload, before, ifDeleted, refusals, emptied = [], times } = evidence;
  const common = { object: workload, workload, evidence };
  const found: Damage[] = dipOf(evidence);
  for (const { after, obstacle } of followsRecovery(loss) ? [evidence, ...ifDeleted ? [ifDeleted] : []] : []) {
    if (after < before) found.push({ ...common, kind: "short", after, obstacle });
  }
  if (evidence.isStuck) found.push({ ...common, kind: "stuck" });
  if (evidence.isBackOnNode) found.push({ ...common, kind: "back on node" });
  if (evidence.fillsZone) found.push({ ...common, kind: "fills zone" });
  const isReplaced = followsRecovery(loss) && evidence.lowest < before;
  for (const by of isReplaced ? [...selectorsMissingTemplateOf(workload), ...evidence.deselectedBy ?? []] : []) {
    found.push({ ...common, kind: "deselected", by });
  }
  for (const refusal of refusals) found.push({ ...common, kind: "not evicted", refusal });
  for (const service of emptied) found.push({ ...common, kind: "endpoints lost", service });
  for (const { service, failures } of times?.requests ?? []) {
    for (const failure of failures) found.push({ ...common, kind: "failed requests", service, failure });
  }
  const container = times?.hasStoppedPod ? cutContainerOf(workload) : undefined;
  if (container !== undefined) found.push({ ...common, kind: "killed", container });
  return found;
}

/** Judges the worst moment. The loss of a webhook's pods takes them all on purpose, and asks only whether they return. */
function dipOf(evidence: Evidence): Damage[] {
  const { loss, workload, before, lowest } = evidence;
  const common = { object: workload, workload, evidence };
  if (lowest >= before || loss.kind === "webhook") return [];
  if (loss.kind === "upgrade" && before - lowest > 1 && evidence.preemptedBy === undefined) {
    return [{ ...common, kind: "several evicted" }];
  }
  if (lowest === 0) return [{ ...common, kind: "down" }];
  const replicas = workload.replicas ?? 0;
  const isCrossed = (needs: number) => lowest < needs && needs <= before;
  if (whyQuorum(workload) !== undefined) {
    return lowest < majorityOf(replicas) ? [{ ...common, kind: "too few", needs: majorityOf(replicas) }] : [];
  }
  // No placement over a few zones keeps more than about half, whatever the budget asks for.
  const neededBy = (budget: Budget) => Math.min(keptBy(budget, replicas), Math.ceil(replicas / 2));
  const budget = workload.budgets.find((each) =>
    each.object.spec?.minAvailable !== undefined && each.workloads.length === 1 && isCrossed(neededBy(each))
  );
  return budget && isOutage(loss) ? [{ ...common, kind: "too few", needs: neededBy(budget), budget }] : [];
}
