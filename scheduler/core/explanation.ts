import { type FilterFailure, FilterRunner } from "./filter_runner.ts";
import type { NodeInfo, PodInfo } from "./node_info.ts";
import type { Profile } from "./profile.ts";
import { referenceEvaluator } from "./reference.ts";
import type { Snapshot } from "./snapshot.ts";

/** The current filter and score results of a pod on every node. */
export interface Explanation {
  /** The feasible nodes, best first, with weighted scores. */
  readonly fitting: readonly {
    readonly node: string;
    readonly total: number;
    readonly scores: Readonly<Record<string, number>>;
  }[];
  /** The rejected nodes, grouped by identical failures. Groups with the fewest failures come first. */
  readonly refusing: readonly { readonly nodes: readonly string[]; readonly objections: readonly FilterFailure[] }[];
  readonly weights: Readonly<Record<string, number>>;
}

/** Explains a pod's placement. A bound pod is evaluated as if it were removed from its node and scheduled again. */
export function explain(profile: Profile, snapshot: Snapshot, info: PodInfo): Explanation {
  const pod = {
    ...profile.complete(info, snapshot),
    pod: { ...info.pod, spec: { containers: [], ...info.pod.spec, nodeName: "" } },
  };
  const own = snapshot.node(snapshot.placement(pod.uid)?.nodeName ?? "");
  if (own !== undefined) snapshot.suppose(own, info, -1);
  const evaluation = referenceEvaluator(profile).evaluate(snapshot, pod);
  const filterRunner = new FilterRunner(profile, snapshot, pod);
  const nodes = snapshot.nodes.toSorted((a, b) => a.name < b.name ? -1 : 1);
  const fits = ({ index }: NodeInfo) => evaluation.reason(index) === 0;
  const rejected = nodes.filter((node) => !fits(node)).map((node) => ({
    name: node.name,
    objections: filterRunner.objections(node),
  }));
  if (own !== undefined) snapshot.suppose(own, info, 1);
  snapshot.topologyCounts.trim();
  return {
    fitting: nodes.filter(fits).map((node) => ({
      node: node.name,
      total: evaluation.score(node.index),
      scores: evaluation.scoresOf(node),
    }))
      .sort((a, b) => b.total - a.total),
    refusing: [...Map.groupBy(rejected, ({ objections }) => JSON.stringify(objections)).values()]
      .map((alike) => ({ nodes: alike.map(({ name }) => name), objections: alike[0]?.objections ?? [] }))
      .sort((a, b) => a.objections.length - b.objections.length || b.nodes.length - a.nodes.length),
    weights: Object.fromEntries(profile.scores.map(({ name, weight }) => [name, weight])),
  };
}
