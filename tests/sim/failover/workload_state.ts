/** The store's pods, nodes and ReplicaSets, and what they allow and require of the components. */
import { findCondition } from "../../../api/conditions.ts";
import type { Node, Pod, ReplicaSet } from "../../../api/gen/types.ts";
import { controllerOf, isPodActive, isPodTerminal } from "../../../api/pods.ts";
import type { StoredValue, StoreHistory } from "./history.ts";

export interface WorkloadState {
  readonly pods: readonly Pod[];
  readonly nodes: readonly Node[];
  readonly replicaSets: readonly ReplicaSet[];
}

const prefixes = { pods: "/registry/pods/", nodes: "/registry/minions/", replicaSets: "/registry/replicasets/" };
const parsed = new WeakMap<StoredValue, object>();

export function stateAt(history: StoreHistory, revision: number): WorkloadState {
  const objects = <T>(prefix: string) =>
    [...history.at(revision, prefix).values()].map((value) =>
      parsed.getOrInsertComputed(value, () => JSON.parse(value.text)) as T // The prefix decides the kind.
    );
  return { pods: objects(prefixes.pods), nodes: objects(prefixes.nodes), replicaSets: objects(prefixes.replicaSets) };
}

/** Returns every state from revision `from` to revision `to`. */
export function statesBetween(history: StoreHistory, from: number, to: number): WorkloadState[] {
  const revisions = history.changes.filter(({ revision, key }) =>
    from < revision && revision <= to && Object.values(prefixes).some((prefix) => key.startsWith(prefix))
  ).map(({ revision }) => revision);
  return [from, ...new Set(revisions)].map((revision) => stateAt(history, revision));
}

// A component's informers are not in step with each other, so each fact below may come from another of the states.

export function mayDelete(podName: string, states: readonly WorkloadState[]): boolean {
  const pod = states.flatMap(({ pods }) => pods).findLast(({ metadata }) => metadata?.name === podName);
  if (pod === undefined) return false;
  const isEvicted = (state: WorkloadState) => {
    const node = nodeOf(state, pod.spec?.nodeName);
    return node === undefined ? pod.spec?.nodeName !== undefined : hasTaint(node, "NoExecute");
  };
  if (states.some(isEvicted)) return true;
  const owner = controllerOf(pod.metadata)?.uid;
  if (owner === undefined) return false;
  const wanted = states.map(({ replicaSets }) =>
    replicaSets.find(({ metadata }) => metadata?.uid === owner)?.spec?.replicas ?? -1
  );
  return states.some((state) => activePodsOf(state, owner).length > Math.min(...wanted));
}

export function mayBind(podName: string, nodeName: string, states: readonly WorkloadState[]): boolean {
  const nodes = states.flatMap((state) => nodeOf(state, nodeName) ?? []);
  const capacity = Number(nodes[0]?.status?.allocatable?.["pods"]);
  const hasRoom = ({ pods }: WorkloadState) =>
    pods.filter((pod) => pod.spec?.nodeName === nodeName && pod.metadata?.name !== podName && !isPodTerminal(pod))
      .length < capacity;
  return nodes.some((node) => !hasTaint(node, "NoSchedule")) && states.some(hasRoom);
}

/** Returns a status that is not true, or work that is not done, in a cluster that has room for all its pods. */
export function findUnfinished(state: WorkloadState): string | null {
  for (const node of state.nodes) {
    const isReady = findCondition(node, "Ready")?.status === "True" && (node.spec?.taints ?? []).length === 0;
    if (!isReady) return `node ${node.metadata?.name} is not ready, or has taints: ${JSON.stringify(node.spec)}`;
  }
  for (const pod of state.pods) {
    const { name, deletionTimestamp } = pod.metadata ?? {};
    const owner = controllerOf(pod.metadata)?.uid;
    if (deletionTimestamp !== undefined) return `pod ${name} is still terminating`;
    if (owner !== undefined && !state.replicaSets.some(({ metadata }) => metadata?.uid === owner)) {
      return `pod ${name} outlives its owner`;
    }
    if (!isPodTerminal(pod) && findCondition(pod, "Ready")?.status !== "True") {
      return `pod ${name} on node ${pod.spec?.nodeName} is not ready: ${JSON.stringify(pod.status)}`;
    }
  }
  for (const { metadata, spec, status } of state.replicaSets) {
    const counts = [spec?.replicas, status?.replicas ?? 0, status?.readyReplicas ?? 0];
    const { length } = activePodsOf(state, metadata?.uid ?? "");
    if (counts.some((count) => count !== length)) return `a ReplicaSet with ${length} pods has the counts ${counts}`;
  }
  return null;
}

function nodeOf({ nodes }: WorkloadState, name: string | undefined): Node | undefined {
  return nodes.find(({ metadata }) => metadata?.name === name);
}

function hasTaint({ spec }: Node, effect: string): boolean {
  return spec?.taints?.some((taint) => taint.effect === effect) === true;
}

function activePodsOf({ pods }: WorkloadState, owner: string): Pod[] {
  return pods.filter((pod) => isPodActive(pod) && controllerOf(pod.metadata)?.uid === owner);
}
