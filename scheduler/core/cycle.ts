import { must } from "../../base/assert.ts";
import type { Prng } from "../../base/prng.ts";
import { bestNodes, type NodeVerdict, rejectedNodes } from "./decision.ts";
import { diagnose, noNodesMessage } from "./diagnosis.ts";
import { FilterRunner } from "./filter_runner.ts";
import type { PodInfo } from "./node_info.ts";
import type { PostFilterResult } from "./plugin.ts";
import type { Evaluator } from "./profile.ts";
import type { Snapshot } from "./snapshot.ts";

/** The result of one scheduling cycle. For `nodes`, see {@linkcode DecisionRecord}. */
export type Decision =
  & { readonly evaluated: number; readonly feasible: number; readonly nodes: readonly NodeVerdict[] }
  & (
    | { readonly ok: true; readonly node: string; readonly score: number; readonly tie: number; readonly ties: number }
    | {
      readonly ok: false;
      readonly message: string;
      readonly plugins: readonly string[];
      readonly remedy?: PostFilterResult | undefined;
    }
  );

export interface CycleOptions {
  /** The maximum number of nodes to list in the decision. */
  readonly explain: number;
}

/**
 * Picks a node for `pod`: filters all nodes, scores the feasible ones, and breaks ties uniformly with one random draw
 * (upstream uses reservoir sampling). Unlike upstream, which by default checks only a percentage of a large cluster, it
 * evaluates every node.
 */
export function selectNode(
  snapshot: Snapshot,
  pod: PodInfo,
  deps: { readonly evaluator: Evaluator; readonly random: Prng },
  options: CycleOptions,
): Decision {
  const evaluated = snapshot.nodes.length;
  if (evaluated === 0) {
    return { ok: false, evaluated, feasible: 0, nodes: [], message: noNodesMessage, plugins: [] };
  }
  const { evaluator, random } = deps;
  snapshot.sort();
  snapshot.topologyCounts.trim();
  // Use the nominated node if the pod fits there, even if another node would score higher.
  const nominated = snapshot.node(snapshot.nominations.of(pod.uid)?.node ?? "");
  if (nominated !== undefined && new FilterRunner(evaluator.profile, snapshot, pod).code(nominated) === 0) {
    const nodes = [{ node: nominated.name, total: 0, scores: {} }];
    return { ok: true, node: nominated.name, score: 0, tie: 0, ties: 1, evaluated: 1, feasible: 1, nodes };
  }
  const evaluation = evaluator.evaluate(snapshot, pod);
  const { feasible } = evaluation;
  if (feasible === 0) {
    const filterRunner = new FilterRunner(evaluator.profile, snapshot, pod);
    const nodes = rejectedNodes(filterRunner, evaluation, options.explain);
    const { message, plugins } = diagnose(filterRunner, evaluation);
    const postFilterResult = evaluator.profile.postFilter({ filterRunner, evaluation, random });
    const more = postFilterResult === undefined || postFilterResult.kind === "preempt"
      ? ""
      : ` ${postFilterResult.message}`;
    return { ok: false, evaluated, feasible, nodes, message: message + more, plugins, remedy: postFilterResult };
  }
  const { ties } = evaluation;
  const tie = ties > 1 ? random.int(ties) : 0;
  const { name, index } = must(snapshot.nodes[evaluation.pick(tie)], "the best score belongs to a node");
  const nodes = bestNodes(snapshot, evaluation, index, options.explain);
  return { ok: true, node: name, score: evaluation.score(index), tie, ties, evaluated, feasible, nodes };
}
