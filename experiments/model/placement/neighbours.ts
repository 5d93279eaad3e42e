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
  /** The names of the other workloads that lack pods. */
  readonly lacking: readonly string[];
  /**
   * The pods that may take nodes at any time, by workload. Missing pods count if their workload is in a namespace where
   * the application changes pods, or has a pending pod that now finds a node. If any do, such pending pods count too.
   */
  readonly arriving: ReadonlyMap<string, readonly Pod[]>;
  /**
   * The names of the other workloads whose effect no bound covers. Under a quota, their pods and claims may take what
   * the application needs or frees, and a dump does not show when their controllers will try again.
   */
  readonly unpredictable: readonly string[];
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
  if (byWorkload.length === 0) return { lacking: [], arriving: new Map(), unpredictable: [] };
  const near = new Set([...changed.map(({ pod }) => pod), ...rollouts.workloads.values()].map(namespaceOf));
  const limited = new Set(ofKind(contents.objects, "ResourceQuota").map(namespaceOf));
  const mayAdmit = admissionTestOf(contents, rollouts.earlier, applied);
  const competes = (name: string, pod: Pod) => near.has(namespaceOf(pod)) || resuming.has(name);
  const sharesQuota = (pod: Pod) => near.has(namespaceOf(pod)) && limited.has(namespaceOf(pod));
  // The bound for nodes knows neither the removed nodes nor the missing pods beyond the limit.
  const isBeyondBound = (count: number) => removedNodes.size > 0 || count >= limits.maxRolloutReplicas;
  const competing = byWorkload.filter(([name, [pod = {}]]) => competes(name, pod));
  return {
    lacking: byWorkload.map(([name]) => name),
    arriving: competing.length === 0 ? new Map() : withUnblockedPods(competing, unblocked),
    unpredictable: byWorkload
      .filter(([name, { 0: pod = {}, length }]) =>
        mayAdmit(pod) || sharesQuota(pod) || competes(name, pod) && isBeyondBound(length)
      )
      .map(([name]) => name),
  };
}

/** The bound for nodes starts from the cluster as it is, where the unblocked pods take no room yet. */
function withUnblockedPods(
  missing: readonly (readonly [string, readonly Pod[]])[],
  unblocked: readonly ClusterPod[],
): Map<string, Pod[]> {
  const byWorkload = new Map(missing.map(([name, pods]) => [name, [...pods]]));
  for (const { owner, pod } of unblocked) {
    // The bound takes a workload's nodes from its first pod, and an affinity pins each daemon to another node.
    const { affinity: _affinity, ...unpinned } = pod.spec ?? { containers: [] };
    byWorkload.getOrInsert(ownerText(owner), []).push(owner.kind === "DaemonSet" ? { ...pod, spec: unpinned } : pod);
  }
  return byWorkload;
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
export function neighbourRemarks({ lacking, arriving, unpredictable }: Neighbours): Remark[] {
  const { counted = [], ignored = [] } = Object.groupBy(
    new Set(lacking).difference(new Set(unpredictable)),
    (name) => arriving.has(name) ? "counted" : "ignored",
  );
  return [
    ...remarkOn("unknown", "neighbour-may-start", unpredictable),
    ...remarkOn("fits", "neighbour-lacks-pods", counted),
    ...remarkOn("fits", "neighbour-taken-not-to-start", ignored),
  ];
}
