import { must } from "../../base/assert.ts";
import { adjustCount } from "./topology_counts.ts";
import type { Evaluation } from "./evaluation.ts";
import type { FilterRunner } from "./filter_runner.ts";
import { preFilterExcludedCode } from "./profile.ts";

export interface Diagnosis {
  /** Upstream's message, used in the Event and the pod condition. */
  readonly message: string;
  /** The plugins that rejected the pod, sorted. Their queueing hints decide when it is retried. */
  readonly plugins: readonly string[];
}

export const noNodesMessage = "no nodes available to schedule pods";

/** Formats the `0/N nodes are available` message. Like upstream, it sorts the `count reason` entries as strings. */
export function formatFitError(total: number, counts: ReadonlyMap<string, number>): string {
  return `0/${total} nodes are available: ${[...counts].map(([text, count]) => `${count} ${text}`).sort().join(", ")}.`;
}

/** Returns the reasons of a text that contains a `0/N nodes are available` message, without their counts, or null. */
export function reasonsOfFitError(text: string): string[] | null {
  const list = /\b0\/\d+ nodes are available: (.*?)\.?\s*$/s.exec(text)?.[1];
  return list?.split(/, (?=\d+ )/).map((entry) => entry.replace(/^\d+ /, "")) ?? null;
}

/** Explains why a pod fits on no node, as upstream's FitError does. @param evaluation with `feasible` 0 */
export function diagnose(filterRunner: FilterRunner, evaluation: Evaluation): Diagnosis {
  const { profile, pod, preselected, snapshot: { nodes } } = filterRunner;
  if (preselected.reason !== null) {
    return { message: `0/${nodes.length} nodes are available: ${preselected.reason}.`, plugins: preselected.plugins };
  }
  const counts = new Map<string, number>();
  const plugins = new Set<string>();
  for (const { code, first, size } of evaluation.groups()) {
    // If a code has the same message on every node, get the message from the first node only.
    const asked = profile.isPrecise(code, pod)
      ? [must(nodes[first], "the nodes are dense")]
      : nodes.filter(({ index }) => evaluation.reason(index) === code);
    for (const name of code === preFilterExcludedCode ? preselected.plugins : [profile.filterOf(code)?.name ?? ""]) {
      plugins.add(name);
    }
    for (const node of asked) {
      for (const text of filterRunner.texts(code, node)) adjustCount(counts, text, size / asked.length);
    }
  }
  return { message: formatFitError(nodes.length, counts), plugins: [...plugins].sort() };
}
