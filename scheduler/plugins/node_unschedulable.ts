import { tolerates } from "../../api/pods.ts";
import type { Taint } from "../../api/gen/types.ts";
import type { Plugin } from "../core/plugin.ts";
import { rejections } from "../core/reasons.ts";

/** `spec.unschedulable` is treated as this taint, so that pods can tolerate it. */
const cordon: Taint = { key: "node.kubernetes.io/unschedulable", effect: "NoSchedule" };

/** A cordoned node takes only pods that tolerate the cordon. */
export const nodeUnschedulable = {
  name: "NodeUnschedulable",
  filter: {
    reject(pod, node) {
      if (node.node.spec?.unschedulable !== true) return [];
      const tolerated = (pod.pod.spec?.tolerations ?? []).some((toleration) => tolerates(toleration, cordon));
      return tolerated ? [] : [rejections.unschedulable];
    },
    sameWords: true,
    compiles: "signature",
  },
  hint(_pod, event) {
    switch (event.kind) {
      case "NodeAdd":
        return event.node.spec?.unschedulable !== true;
      case "NodeUpdate":
        return event.old.spec?.unschedulable === true && event.node.spec?.unschedulable !== true;
      default:
        return event.kind === "PodUpdate";
    }
  },
} satisfies Plugin;
