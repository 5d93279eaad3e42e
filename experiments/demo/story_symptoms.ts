/** Finds the lasting conditions that a story tells of. The timeline has no event for them. */
import type { Pod } from "../../api/gen/types.ts";
import { lostNodesOf } from "../../cluster/host/faults/mod.ts";
import { isReady } from "../../cluster/model/mod.ts";
import type { ClusterView } from "../engine/driver/cluster_view.ts";
import type { Timeline } from "../engine/driver/timeline.ts";
import type { Subject } from "../engine/subjects/subject.ts";

export function workloadOf(pod: Readonly<Pod> | undefined): string | undefined {
  const { name, ownerReferences, labels } = pod?.metadata ?? {};
  return ownerReferences?.[0]?.name.replace(`-${labels?.["pod-template-hash"]}`, "") ?? name;
}

/** Returns, for each lost node that is still Ready, the milliseconds since its last heartbeat. */
export function silentNodes(
  view: ClusterView,
  instances: Subject["cluster"]["instances"],
  timeline: Timeline,
  nowMs: number,
): Map<string, number> {
  const silences = new Map<string, number>();
  for (const name of lostNodesOf(view.faults, instances).keys()) {
    const node = view.nodes.get(name);
    const heartbeatAtMs = timeline.heartbeatOf(name);
    if (node && isReady(node) && heartbeatAtMs !== undefined) silences.set(name, nowMs - heartbeatAtMs);
  }
  return silences;
}

/** Returns the user's workloads that have a container which cannot start, each with the reason. */
export function stuckWorkloads(view: ClusterView): Map<string, string> {
  const stuck = new Map<string, string>();
  for (const pod of view.pods.list()) {
    if (pod.metadata?.namespace === "kube-system") continue;
    const reasons = pod.status?.containerStatuses?.map(({ state }) => state?.waiting?.reason ?? "");
    const reason = reasons?.find((each) => /Err|BackOff|Invalid/.test(each));
    if (reason !== undefined) stuck.set(workloadOf(pod) ?? "", reason);
  }
  return stuck;
}

/** Whether a lost node still has a pod to be evicted, which happens a while after the last other event. */
export function awaitsEviction(view: ClusterView): boolean {
  return view.pods.list().some(({ metadata, spec }) => {
    const node = view.nodes.get(spec?.nodeName ?? "");
    return node && !isReady(node) && metadata?.ownerReferences?.[0]?.kind === "ReplicaSet" &&
      !metadata.deletionTimestamp;
  });
}
