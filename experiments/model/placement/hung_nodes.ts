/** A machine that hangs keeps its Node, and its pods never finish terminating. */
import type { Node, Pod, Toleration } from "../../../api/gen/types.ts";
import { tolerates } from "../../../api/pods.ts";
import { claimKeysOf } from "../../../api/volume_binding.ts";
import { belongsToNode } from "../contents.ts";
import type { Order } from "./arrival_orders.ts";
import type { PodState, Simulation } from "./simulation.ts";

export const unreachableKey = "node.kubernetes.io/unreachable";
/** A pod that tolerates a lost node for longer than this counts as not replaced. The API's default is 300 s. */
const toleratedSecondsMax = 360;

/** Returns the toleration that decides when a pod is evicted from a lost node. */
export function lossTolerationOf({ spec }: Readonly<Pod>): Toleration | undefined {
  return spec?.tolerations?.find((each) => tolerates(each, { key: unreachableKey, effect: "NoExecute" }));
}

export function outstaysLoss(pod: Readonly<Pod>): boolean {
  const toleration = lossTolerationOf(pod);
  return toleration !== undefined && (toleration.tolerationSeconds ?? Infinity) > toleratedSecondsMax;
}

/** A deleted pod needs its kubelet to go away and to release its disks, unless it has no grace period. */
export function staysTerminating({ spec }: Readonly<Pod>): boolean {
  return spec?.terminationGracePeriodSeconds !== 0;
}

/** A StatefulSet replaces a pod only when that is gone. */
function staysOnHungNode({ source, pod }: PodState): boolean {
  const isAwaited = source.owner.kind === "StatefulSet" && staysTerminating(pod);
  return belongsToNode(source) || isAwaited || outstaysLoss(pod);
}

/** Whether a terminating pod can keep its replacement from a node or a volume. */
function hindersReplacement(pod: Readonly<Pod>): boolean {
  const { podAffinity, podAntiAffinity } = pod.spec?.affinity ?? {};
  return claimKeysOf(pod).length > 0 ||
    [podAffinity, podAntiAffinity].some((each) => each?.requiredDuringSchedulingIgnoredDuringExecution?.length);
}

/** Whether a pod of a lost node may fare differently while the Node exists than once it is deleted. */
export function dependsOnDeletion(state: PodState): boolean {
  const spreads = state.pod.spec?.topologySpreadConstraints?.some((each) => each.whenUnsatisfiable === "DoNotSchedule");
  return !belongsToNode(state.source) && (spreads || staysOnHungNode(state) || hindersReplacement(state.pod));
}

export function unreachable(node: Readonly<Node>): Node {
  const taints = ["NoSchedule", "NoExecute"].map((effect) => ({ key: unreachableKey, effect }));
  return {
    ...node,
    spec: { ...node.spec, taints: [...node.spec?.taints ?? [], ...taints] },
    status: { ...node.status, conditions: [{ type: "Ready", status: "Unknown" }] },
  };
}

/** Makes nodes unreachable, and evicts the pods that their controllers then replace. */
export function hangNodes(simulation: Simulation, names: ReadonlySet<string>, order: Order): void {
  const evicted = order(simulation.podsOn(names).filter((each) => !staysOnHungNode(each)));
  for (const { source, pod, node } of evicted.filter(({ pod }) => staysTerminating(pod) && hindersReplacement(pod))) {
    const metadata = { ...pod.metadata, deletionTimestamp: "1970-01-01T00:00:00Z" };
    simulation.addBound({ ...source, pod: { ...pod, metadata } }, node ?? "");
  }
  simulation.evict(evicted);
  for (const name of names) simulation.changeNode(name, unreachable);
}
