import { findUntoleratedTaint, tolerates } from "../../api/pods.ts";
import type { Node } from "../../api/gen/types.ts";
import type { PodInfo } from "../core/node_info.ts";
import type { Plugin } from "../core/plugin.ts";
import { rejections } from "../core/reasons.ts";

const reason = `${rejections.taint}(s)`;

const hardEffects = ["NoSchedule", "NoExecute"];

/** Returns whether the node has a NoSchedule or NoExecute taint that the pod does not tolerate. */
export function hasUntoleratedTaint(pod: PodInfo, node: Readonly<Node>): boolean {
  const taints = node.spec?.taints;
  if (taints === undefined || taints.length === 0) return false;
  return findUntoleratedTaint(taints, pod.pod.spec?.tolerations, hardEffects) !== undefined;
}

/** Counts the node's PreferNoSchedule taints that the pod does not tolerate. */
function softTaints(pod: PodInfo, node: Readonly<Node>): number {
  const taints = node.spec?.taints;
  if (taints === undefined || taints.length === 0) return 0;
  const tolerations = pod.pod.spec?.tolerations ?? [];
  let count = 0;
  for (const taint of taints) {
    if (taint.effect !== "PreferNoSchedule") continue;
    if (!tolerations.some((toleration) => tolerates(toleration, taint))) count++;
  }
  return count;
}

/** Rejects nodes with untolerated NoSchedule or NoExecute taints, and penalizes PreferNoSchedule ones. */
export const taintToleration = {
  name: "TaintToleration",
  filter: {
    reject: (pod, node) => hasUntoleratedTaint(pod, node.node) ? [reason] : [],
    sameWords: true,
    compiles: "signature",
  },
  score: {
    weight: 3,
    raw: (pod, node) => softTaints(pod, node.node),
    normalize: "least",
    compiles: "taints",
  },
  hint(pod, event) {
    switch (event.kind) {
      case "NodeAdd":
        return !hasUntoleratedTaint(pod, event.node);
      case "NodeUpdate":
        return hasUntoleratedTaint(pod, event.old) && !hasUntoleratedTaint(pod, event.node);
      default:
        return event.kind === "PodUpdate";
    }
  },
} satisfies Plugin;

/** TaintToleration as in earlier releases, whose message names the first untolerated taint. */
export const taintNamingToleration: Plugin = {
  ...taintToleration,
  filter: {
    reject({ pod }, { node }) {
      const taint = findUntoleratedTaint(node.spec?.taints ?? [], pod.spec?.tolerations, hardEffects);
      return taint === undefined ? [] : [`${rejections.taint} {${taint.key}: ${taint.value ?? ""}}`];
    },
    compiles: "signature",
  },
};
