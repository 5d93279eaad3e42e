/** Tells what the workloads outside an application that lack pods mean for it. No simulation creates those pods. */
import type { Pod } from "../../../api/gen/types.ts";
import type { Features } from "../../../api/versions/mod.ts";
import { namespaceOf } from "../../objects/objects.ts";
import { ownerText } from "../../objects/owners.ts";
import type { ClusterContents, ClusterPod } from "../contents.ts";
import * as limits from "../limits.ts";
import { changesRulesOf, competesForQuota, missingPodsIn, providesFor } from "../missing_pods.ts";
import type { RolloutPlan } from "./rollouts.ts";

interface Application {
  readonly contents: ClusterContents;
  readonly added: ReadonlySet<ClusterPod>;
  /** The names of its objects. */
  readonly applied: ReadonlySet<string>;
  readonly rollouts: RolloutPlan;
  readonly removedNodes: ReadonlySet<string>;
}

export interface Neighbours {
  /** The missing pods of the other workloads in the namespaces where the application needs new ones, by workload. */
  readonly lacking: ReadonlyMap<string, readonly Pod[]>;
  /** The names of the application's workloads whose new pods may lose their quota or node to missing pods. */
  readonly overtaken: readonly string[];
}

export function neighboursOf(
  { contents, rollouts, added, applied, removedNodes }: Application,
  features: Features,
): Neighbours {
  const ownersOf = (pods: ReadonlySet<ClusterPod>) => pods.values().map(({ owner }) => ownerText(owner));
  const released = new Set([...ownersOf(added), ...rollouts.workloads.keys()]);
  const byWorkload = released.size === 0 ? [] : [...missingPodsIn(contents, released, features)];
  if (byWorkload.length === 0) return { lacking: new Map(), overtaken: [] };
  const namespaces = new Set(
    [...added.values().map(({ pod }) => pod), ...rollouts.workloads.values()].map(namespaceOf),
  );
  const isNear = (pod: Pod) => namespaces.has(namespaceOf(pod));
  const lacking = new Map(byWorkload.filter(([, [pod = {}]]) => isNear(pod)));
  const missing = byWorkload.flatMap(([, pods]) => pods);
  // The first hooks have ended before anything is freed.
  const arriving = new Set(added.values().filter(({ hook }) => hook !== "pre"));
  const names = [...new Set([...ownersOf(arriving), ...rollouts.workloads.keys()])];
  // The bounds know neither the removed nodes nor the missing pods beyond the limit.
  const isBeyondBounds = lacking.values().some(({ length }) =>
    removedNodes.size > 0 || length >= limits.maxRolloutReplicas
  );
  if (
    isBeyondBounds || changesRulesOf(missing, contents, rollouts.earlier) || providesFor(missing, contents, applied)
  ) {
    return { lacking, overtaken: names };
  }
  if (!competesForQuota(missing.filter(isNear), contents, rollouts.earlier, arriving)) {
    return { lacking, overtaken: [] };
  }
  // `Rollouts` has a more exact bound for the quota that a rollout needs.
  return { lacking, overtaken: names.filter((name) => !rollouts.workloads.has(name)) };
}
