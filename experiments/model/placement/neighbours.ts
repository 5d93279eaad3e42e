/** Tells what the workloads outside an application that are about to gain or lose pods mean for it. */
import type { Pod } from "../../../api/gen/types.ts";
import type { Features } from "../../../api/versions/mod.ts";
import { nameOf, namespaceOf, ofKind } from "../../objects/objects.ts";
import { ownerText } from "../../objects/owners.ts";
import { hasUnfinishedRollout } from "../../objects/workloads.ts";
import type { ClusterContents, ClusterPod } from "../contents.ts";
import * as limits from "../limits.ts";
import { admissionTestOf, missingPodsIn } from "../missing_pods.ts";
import { type Remark, remarkOn } from "../remark.ts";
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
  /** The missing pods of the other workloads in the namespaces where the application changes pods, by workload. */
  readonly lacking: ReadonlyMap<string, readonly Pod[]>;
  /**
   * The names of the other workloads whose effect no bound covers. Under a quota, their pods and claims may take what
   * the application needs or frees, and a dump does not show when their controllers will try again.
   */
  readonly unpredictable: readonly string[];
  /** The names of the remaining workloads that lack pods, which are taken never to start. */
  readonly ignored: readonly string[];
}

/**
 * Returns the other workloads whose missing pods may start beside the application's, or beside evicted ones.
 * @param unblocked the pending pods that find a node only because of the question. A StatefulSet or a rollout waits for
 *   such a pod before it creates the next.
 */
export function neighboursOf(
  { contents, rollouts, added, applied, removedNodes }: Application,
  unblocked: readonly ClusterPod[],
  features: Features,
): Neighbours {
  const changed = [...added, ...contents.replaced];
  const released = new Set([...changed.map(({ owner }) => ownerText(owner)), ...rollouts.workloads.keys()]);
  const resuming = new Set(unblocked.map(({ owner }) => ownerText(owner)));
  const byWorkload = released.size + resuming.size === 0
    ? []
    : [...missingPodsIn(contents, released, features)].filter(([name]) => released.size > 0 || resuming.has(name));
  if (byWorkload.length === 0) return { lacking: new Map(), unpredictable: [], ignored: [] };
  const near = new Set([...changed.map(({ pod }) => pod), ...rollouts.workloads.values()].map(namespaceOf));
  const limited = new Set(ofKind(contents.objects, "ResourceQuota").map(namespaceOf));
  const mayAdmit = admissionTestOf(contents, rollouts.earlier, applied);
  // The bound for nodes does not know the removed nodes, the unblocked pods or the missing pods beyond the limit.
  const isBeyondBound = (pod: Pod, count: number) =>
    limited.has(namespaceOf(pod)) || removedNodes.size + unblocked.length > 0 || count >= limits.maxRolloutReplicas;
  const lacking = new Map(byWorkload.filter(([, [pod = {}]]) => near.has(namespaceOf(pod))));
  const { unpredictable = [], others = [] } = Object.groupBy(
    byWorkload,
    ([name, { 0: pod = {}, length }]) =>
      resuming.has(name) || mayAdmit(pod) || lacking.has(name) && isBeyondBound(pod, length)
        ? "unpredictable"
        : "others",
  );
  return {
    lacking,
    unpredictable: unpredictable.map(([name]) => name),
    ignored: others.map(([name]) => name).filter((name) => !lacking.has(name)),
  };
}

/** Names the terminating pods and unfinished rollouts, whose room a pod that does not fit now may get later. */
export function temporaryUseRemarks({ contents, applied }: Pick<Application, "contents" | "applied">): Remark[] {
  const terminating = contents.pods.filter(({ pod, from }) =>
    from !== null && pod.metadata?.deletionTimestamp !== undefined
  );
  const rolling = contents.objects.filter(hasUnfinishedRollout).map(nameOf).filter((name) => !applied.has(name));
  return remarkOn("fits", "may-free-room", [...terminating.map(({ pod }) => nameOf(pod)), ...rolling]);
}

/** Names the workloads that make the answer unknown, those that the bound counts, and those that it leaves out. */
export function neighbourRemarks({ lacking, unpredictable, ignored }: Neighbours): Remark[] {
  return [
    ...remarkOn("unknown", "neighbour-may-start", unpredictable),
    ...remarkOn("fits", "neighbour-lacks-pods", new Set(lacking.keys()).difference(new Set(unpredictable))),
    ...remarkOn("fits", "neighbour-taken-not-to-start", ignored),
  ];
}
