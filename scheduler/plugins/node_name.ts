import type { Plugin } from "../core/plugin.ts";

const reason = "node(s) didn't match the requested node name";

/** Rejects all nodes other than `spec.nodeName`, if that is set. */
export const nodeName = {
  name: "NodeName",
  filter: {
    reject(pod, node) {
      const requestedNode = pod.pod.spec?.nodeName ?? "";
      return requestedNode === "" || requestedNode === node.name ? [] : [reason];
    },
    sameWords: true,
    compiles: "signature",
  },
  hint: (_pod, event) => event.kind === "NodeAdd",
} satisfies Plugin;
