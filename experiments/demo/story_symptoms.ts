/** Finds the lasting conditions that a story tells of. The timeline has no event for them. */
import type { Countdown } from "../../addons/dashboard/demo_types.ts";
import type { Node, Pod } from "../../api/gen/types.ts";
import { isMirrorPod, isPodTerminal, tolerates } from "../../api/pods.ts";
import { parseTime } from "../../api/time.ts";
import { isReady } from "../../cluster/model/mod.ts";
import { isLostNodeTaint } from "../engine/analysis/causes.ts";
import { type ClusterView, statusesOf } from "../engine/observers/cluster_view.ts";

export function workloadOf(pod: Readonly<Pod> | undefined): string | undefined {
  const { name, ownerReferences, labels } = pod?.metadata ?? {};
  return ownerReferences?.[0]?.name.replace(`-${labels?.["pod-template-hash"]}`, "") ?? name;
}

/** Returns the user's workloads that have a container which cannot start, each with the reason. */
export function stuckWorkloads(view: ClusterView): Map<string, string> {
  const stuck = new Map<string, string>();
  for (const pod of view.pods.list()) {
    if (pod.metadata?.namespace === "kube-system") continue;
    const reasons = statusesOf(pod).map(({ state }) => state?.waiting?.reason ?? "");
    const reason = reasons.find((each) => /Err|BackOff|Invalid/.test(each));
    if (reason !== undefined) stuck.set(workloadOf(pod) ?? "", reason);
  }
  return stuck;
}

/**
 * Returns, for each tainted node, the toleration of its pods that runs out first.
 * @param nowMs the time of the wall clock
 * @param notBeforeMs when the controller manager was elected, since a new one counts from then
 */
export function evictionCountdowns(view: ClusterView, nowMs: number, notBeforeMs: number): Countdown[] {
  const lostTaintOf = ({ spec }: Readonly<Node>) =>
    spec?.taints?.find(({ key, effect }) => effect === "NoExecute" && isLostNodeTaint(key));
  return view.nodes.list().filter((node) => !isReady(node)).flatMap((node): Countdown[] => {
    const name = node.metadata?.name ?? "";
    const taint = lostTaintOf(node);
    const addedAtMs = parseTime(taint?.timeAdded ?? "");
    if (taint === undefined || addedAtMs === undefined) return [];
    const waits = evictablePodsOn(view, name).flatMap(({ spec }) =>
      spec?.tolerations?.find((each) => tolerates(each, taint))?.tolerationSeconds ?? []
    );
    if (waits.length === 0) return [];
    const totalMs = 1_000 * Math.min(...waits);
    const leftMs = Math.max(0, Math.max(addedAtMs, notBeforeMs) + totalMs - nowMs);
    return [{ node: name, until: "eviction", leftMs, totalMs }];
  });
}

function evictablePodsOn(view: ClusterView, node: string): Readonly<Pod>[] {
  return view.pods.list().filter((pod) =>
    pod.spec?.nodeName === node && !pod.metadata?.deletionTimestamp && !isPodTerminal(pod) && !isMirrorPod(pod)
  );
}
