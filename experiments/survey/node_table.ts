/** Says for each node of a real cluster whether it can be drained, and what goes down with it. */
import { isNodeUnready } from "../model/contents.ts";
import { damagesOf } from "./damage.ts";
import { isPlainDrain, triedDrainsOf } from "./eviction_policies.ts";
import type { Evidence } from "./evidence.ts";
import type { Examination } from "./examination.ts";
import { excuseFor } from "./excuses.ts";
import { isJob } from "./input/workloads.ts";

export interface NodeRow {
  readonly name: string;
  readonly zone: string;
  /** The pods of an unready node can be evicted, but do not finish terminating. */
  readonly isReady: boolean;
  /** Whether the API allows every eviction in the end. It is null if the drain was not tried or not judged. */
  readonly canDrain: boolean | null;
  /** It is present if the drain was not judged, and names the bindings of policies that may deny an eviction. */
  readonly mayBeDeniedBy?: readonly string[];
  /** The budgets that refuse an eviction, and the pods without a controller. */
  readonly blockedBy: readonly string[];
  /** It is present if some of those keep only pods that the survey does not judge, and so have no finding. */
  readonly unjudgedBlockers?: readonly string[];
  /** The workloads that have no ready pod for some time when the node is lost, and when it is drained. A standby may serve for one. */
  readonly takesDown: readonly string[];
  readonly drainTakesDown: readonly string[];
  readonly isLossTried: boolean;
  readonly losesControlPlane: boolean;
}

export function nodeRowsOf({ trials, model }: Examination): NodeRow[] {
  const { nodes, subject } = model.scene;
  const drains = triedDrainsOf({ trials, model }).filter(({ loss }) => isPlainDrain(loss));
  const bindingsByNode = new Map(drains.map(({ loss, mayBeDeniedBy }) => [loss.place, mayBeDeniedBy]));
  const plain = trials.filter(({ loss }) => !loss.isInRollout && !loss.isWorstPlacement);
  const byPlace = new Map(plain.map((each) => [`${each.loss.kind} ${each.loss.place}`, each]));
  const isDown = (evidence: Evidence) =>
    evidence.lowest === 0 &&
    damagesOf({ ...evidence, isServed: false }).some((damage) =>
      (damage.kind === "down" || damage.kind === "short" && damage.after === 0 && isJob(evidence.workload)) &&
      excuseFor(damage, subject) === undefined
    );
  const downIn = (all: readonly Evidence[] = []) => all.filter(isDown).map(({ workload }) => workload.name).sort();
  return nodes.map(({ name, zone, object }) => {
    const lost = byPlace.get(`node ${name}`);
    const { placed: drained, evidence: judged } = byPlace.get(`drain ${name}`) ?? {};
    const blockers = blockersIn(drained);
    const unjudged = blockers.difference(blockersIn(judged));
    const bindings = bindingsByNode.get(name) ?? [];
    return {
      name,
      zone,
      isReady: !isNodeUnready(object),
      canDrain: drained === undefined || bindings.length > 0 ? null : blockers.size === 0,
      ...bindings.length > 0 && { mayBeDeniedBy: bindings },
      blockedBy: [...blockers].sort(),
      ...unjudged.size > 0 && { unjudgedBlockers: [...unjudged].sort() },
      takesDown: downIn(lost?.placed),
      drainTakesDown: downIn(drained),
      isLossTried: lost?.placed !== undefined,
      losesControlPlane: lost?.damages.some(({ kind }) => kind === "control plane lost") ?? false,
    };
  });
}

function blockersIn(all: readonly Evidence[] = []): Set<string> {
  return new Set(
    all.flatMap(({ refusals }) => refusals)
      .flatMap(({ pod, budgets }) => budgets.length === 0 ? [pod] : budgets.map(({ name }) => name)),
  );
}
