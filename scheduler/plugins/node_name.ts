import type { Plugin } from "../core/plugin.ts";
import { rejections } from "../core/reasons.ts";

/** Rejects all nodes other than `spec.nodeName`, if that is set. */
export const nodeName = {
  name: "NodeName",
  filter: {
    reject(pod, node) {
      const requestedNode = pod.pod.spec?.nodeName ?? "";
      return requestedNode === "" || requestedNode === node.name ? [] : [rejections.nodeName];
    },
    sameWords: true,
    compiles: "signature",
  },
  hint: (_pod, event) => event.kind === "NodeAdd",
} satisfies Plugin;
