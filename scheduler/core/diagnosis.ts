import { must } from "../../base/assert.ts";
import { adjust } from "./topology_counts.ts";
import type { Evaluation } from "./evaluation.ts";
import type { FilterRunner } from "./filter_runner.ts";
import type { NodeInfo } from "./node_info.ts";
import { outsideCode } from "./profile.ts";

/** Why a pod fits nowhere. */
export interface Diagnosis {
  /** Kubernetes's sentence, for the Event and the condition. */
  readonly message: string;
  /** The plugins that rejected it, sorted: whose queueing hints decide when to try again. */
  readonly plugins: readonly string[];
}

export const noNodesMessage = "no nodes available to schedule pods";

/** With `N reason` joined by commas in upstream's order: the texts sorted as strings, number first. */
export function noneAvailable(total: number, counts: ReadonlyMap<string, number>): string {
  return `0/${total} nodes are available: ${[...counts].map(([text, count]) => `${count} ${text}`).sort().join(", ")}.`;
}

/**
 * Words for a pod that no node can take. @param evaluation with `feasible` 0
 * @see k8s.io/kubernetes pkg/scheduler/framework/types.go, FitError
 */
export function diagnose(filterRunner: FilterRunner, evaluation: Evaluation): Diagnosis {
  const { profile, pod, preselected, snapshot: { nodes } } = filterRunner;
  if (preselected.reason !== null) {
    return { message: `0/${nodes.length} nodes are available: ${preselected.reason}.`, plugins: preselected.plugins };
  }
  const counts = new Map<string, number>();
  const plugins = new Set<string>();
  // Where a code has the same words on every node, the first node is asked for all.
  const groups = new Map<number, { readonly isPrecise: boolean; readonly asked: NodeInfo[]; size: number }>();
  for (let index = 0; index < nodes.length; index++) {
    const code = evaluation.reason(index);
    let group = groups.get(code);
    if (group === undefined) groups.set(code, group = { isPrecise: profile.isPrecise(code, pod), asked: [], size: 0 });
    if (group.size++ === 0 || !group.isPrecise) group.asked.push(must(nodes[index], "the nodes are dense"));
  }
  for (const [code, { asked, size }] of groups) {
    for (const name of code === outsideCode ? preselected.plugins : [profile.filterOf(code)?.name ?? ""]) {
      plugins.add(name);
    }
    for (const node of asked) {
      for (const text of filterRunner.texts(code, node)) adjust(counts, text, size / asked.length);
    }
  }
  return { message: noneAvailable(nodes.length, counts), plugins: [...plugins].sort() };
}
