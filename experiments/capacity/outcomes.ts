/** Says what has become of each pod when a simulation has ended. */
import type { PodOutcome } from "../model/answer_types.ts";
import type { ScenarioResult } from "../model/placement/scenario.ts";
import type { PodState } from "../model/placement/simulation.ts";
import type { FewestNodesResult } from "./fewest_nodes.ts";

export type Result = ScenarioResult & Partial<FewestNodesResult>;

export interface JudgedPod extends PodState {
  readonly outcome: PodOutcome;
}

export function outcomeOf({ source, state, node, isEvicted }: PodState, { excused, nodeBefore }: Result): PodOutcome {
  if (state === "gone" || state === "lost") return state;
  if (state !== "bound") return excused.has(source) ? "pending" : state === "unchecked" ? "unchecked" : "unfit";
  const from = nodeBefore(source);
  return from === null ? "placed" : from === node && !isEvicted ? "unchanged" : "moved";
}

export function judgedPodsOf(result: Result): JudgedPod[] {
  const { simulation } = result;
  return simulation.pods.map((each) => ({
    ...each,
    reason: simulation.explain(each),
    outcome: outcomeOf(each, result),
  }));
}
