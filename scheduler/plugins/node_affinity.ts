import type { NodeAffinity } from "../../api/gen/types.ts";
import { compileAffinity, matchesRequiredAffinity, preferredWeight } from "../../api/node_selector.ts";
import type { Plugin } from "../core/plugin.ts";
import { rejections } from "../core/reasons.ts";

/** Filters by `spec.nodeSelector` and required node affinity, and scores by the weights of matching preferred terms. */
export const nodeAffinity = {
  name: "NodeAffinity",
  preFilter({ affinity: { nodeNames } }) {
    if (nodeNames === null) return null;
    return nodeNames.size === 0 ? { reason: rejections.nodeAffinityConflict } : { nodes: nodeNames };
  },
  filter: {
    reject: (pod, node) => matchesRequiredAffinity(pod.affinity, node.node) ? [] : [rejections.nodeAffinity],
    sameWords: true,
    compiles: "signature",
  },
  score: {
    weight: 2,
    raw: (pod, node) => preferredWeight(pod.affinity, node.node),
    normalize: "most",
    applies: (pod) => pod.affinity.preferred.length > 0,
    compiles: "affinity",
  },
  hint(pod, event) {
    switch (event.kind) {
      case "NodeAdd":
        return matchesRequiredAffinity(pod.affinity, event.node);
      case "NodeUpdate":
        return !matchesRequiredAffinity(pod.affinity, event.old) && matchesRequiredAffinity(pod.affinity, event.node);
      default:
        return false;
    }
  },
} satisfies Plugin;

/** Returns the NodeAffinity plugin with a profile's `addedAffinity` applied on top of each pod's own. */
export function withAddedAffinity(terms: NodeAffinity): Plugin {
  const added = compileAffinity({ spec: { containers: [], affinity: { nodeAffinity: terms } } });
  const { filter, score } = nodeAffinity;
  return {
    ...nodeAffinity,
    filter: {
      reject: (pod, node) =>
        matchesRequiredAffinity(added, node.node) ? filter.reject(pod, node) : [rejections.enforcedNodeAffinity],
      compiles: "signature",
    },
    score: {
      ...score,
      raw: (pod, node) => score.raw(pod, node) + preferredWeight(added, node.node),
      applies: (pod) => added.preferred.length > 0 || score.applies(pod),
    },
    hint: (_pod, { kind }) => kind === "NodeAdd" || kind === "NodeUpdate",
  };
}
