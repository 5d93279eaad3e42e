import { must } from "../../base/assert.ts";
import { adjustCount } from "./topology_counts.ts";
import type { Evaluation } from "./evaluation.ts";
import type { FilterRunner } from "./filter_runner.ts";
import type { NodeInfo } from "./node_info.ts";
import { preFilterExcludedCode } from "./profile.ts";

export interface Diagnosis {
  /** Upstream's message, used in the Event and the pod condition. */
  readonly message: string;
  /** The plugins that rejected the pod, sorted. Their queueing hints decide when it is retried. */
  readonly plugins: readonly string[];
}

/** The nodes that have one status code. */
interface Group {
  readonly code: number;
  readonly isPrecise: boolean;
  readonly asked: NodeInfo[];
  size: number;
}

export const noNodesMessage = "no nodes available to schedule pods";

/** Formats the `0/N nodes are available` message. Like upstream, it sorts the `count reason` entries as strings. */
export function formatFitError(total: number, counts: ReadonlyMap<string, number>): string {
  return `0/${total} nodes are available: ${[...counts].map(([text, count]) => `${count} ${text}`).sort().join(", ")}.`;
}

/** Explains why a pod fits on no node, as upstream's FitError does. @param evaluation with `feasible` 0 */
export function diagnose(filterRunner: FilterRunner, evaluation: Evaluation): Diagnosis {
  const { profile, pod, preselected, snapshot: { nodes } } = filterRunner;
  if (preselected.reason !== null) {
    return { message: `0/${nodes.length} nodes are available: ${preselected.reason}.`, plugins: preselected.plugins };
  }
  const counts = new Map<string, number>();
  const plugins = new Set<string>();
  // If a code has the same message on every node, get the message from the first node only.
  const groups: Group[] = [];
  // An array is several times faster than a Map here. A code is either below 256 or a multiple of it.
  const byKey: (Group | undefined)[] = new Array(512);
  for (let index = 0; index < nodes.length; index++) {
    const code = evaluation.reason(index);
    const key = code < 256 ? code : 255 + (code >> 8);
    let group = byKey[key];
    if (group === undefined) {
      groups.push(group = byKey[key] = { code, isPrecise: profile.isPrecise(code, pod), asked: [], size: 0 });
    }
    if (group.size++ === 0 || !group.isPrecise) group.asked.push(must(nodes[index], "the nodes are dense"));
  }
  for (const { code, asked, size } of groups) {
    for (const name of code === preFilterExcludedCode ? preselected.plugins : [profile.filterOf(code)?.name ?? ""]) {
      plugins.add(name);
    }
    for (const node of asked) {
      for (const text of filterRunner.texts(code, node)) adjustCount(counts, text, size / asked.length);
    }
  }
  return { message: formatFitError(nodes.length, counts), plugins: [...plugins].sort() };
}
