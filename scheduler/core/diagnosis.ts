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
  for (const [code, alike] of Map.groupBy(nodes, ({ index }) => evaluation.reason(index))) {
    for (const name of code === outsideCode ? preselected.plugins : [profile.filterOf(code)?.name ?? ""]) {
      plugins.add(name);
    }
    const asked: readonly NodeInfo[] = profile.isPrecise(code, pod) ? alike.slice(0, 1) : alike;
    for (const node of asked) {
      for (const text of filterRunner.texts(code, node)) adjust(counts, text, alike.length / asked.length);
    }
  }
  return { message: noneAvailable(nodes.length, counts), plugins: [...plugins].sort() };
}
