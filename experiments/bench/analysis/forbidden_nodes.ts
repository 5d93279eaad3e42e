/** Finds the pods that a scheduler bound to nodes which the workload does not allow them. */
import type { Pod } from "../../../api/gen/types.ts";
import { compileAffinity, matchesRequiredAffinity } from "../../../api/node_selector.ts";
import { taintAgainst } from "../input/usable_nodes.ts";
import type { PodLog } from "../pod_log.ts";

/** Returns a sentence for each such pod. */
export function forbiddenBindings(log: PodLog): string[] {
  const affinities = new Map<Readonly<Pod>, ReturnType<typeof compileAffinity>>();
  return log.templates.flatMap((pod, row) => {
    const node = log.nodeObjects.get(log.nodes[row] ?? "");
    // A pod that came with its node's name was no decision of the scheduler.
    if (node === undefined || pod.spec?.nodeName) return [];
    const lead = `the pod ${log.names[row]} was bound to the node ${log.nodes[row]}, although`;
    if (!matchesRequiredAffinity(affinities.getOrInsertComputed(pod, compileAffinity), node)) {
      return `${lead} its node selector, node affinity or GPU model rules that out`;
    }
    const taint = taintAgainst(node, pod.spec?.tolerations);
    return taint === undefined ? [] : `${lead} it does not tolerate ${taint}`;
  });
}

/** The API accepts a binding to any name. */
export function bindingsToUnknownNodes(log: PodLog): string[] {
  return log.nodes.flatMap((node, row) =>
    node === "" || log.nodeObjects.has(node) || log.templates[row]?.spec?.nodeName
      ? []
      : `the pod ${log.names[row]} was bound to the node ${node}, which does not exist`
  );
}
