import { must } from "../../base/assert.ts";
import { prng } from "../../base/prng.ts";
import { selectNode } from "../core/cycle.ts";
import type { PodInfo } from "../core/node_info.ts";
import type { Evaluator } from "../core/profile.ts";
import type { Snapshot } from "../core/snapshot.ts";
import type { Extenders } from "./extenders.ts";

/** The maximum number of preemption candidates proposed to extenders in one attempt. */
const proposalsMax = 10;

/** Returns the pod with the extenders' results. The cluster may change meanwhile, so plugins run again afterwards. */
export async function callExtenders(
  waiting: PodInfo,
  snapshot: Snapshot,
  evaluator: Evaluator,
  extenders: Extenders,
): Promise<PodInfo> {
  const pod = evaluator.profile.complete(waiting, snapshot);
  const evaluation = evaluator.evaluate(snapshot, pod);
  const extenderResult = await extenders.advise(
    pod,
    snapshot.nodes.filter(({ index }) => evaluation.reason(index) === 0),
  );
  if (extenderResult.scores.size > 0) return { ...waiting, advice: extenderResult };
  const open = new Map(
    snapshot.nodes.filter(({ name }) => !extenderResult.refused.has(name)).map(({ name }) => [name, 0]),
  );
  const optimisticPod = { ...pod, advice: { ...extenderResult, scores: open } };
  for (let proposals = 0; proposals < proposalsMax; proposals++) {
    const decision = selectNode(snapshot, optimisticPod, { evaluator, random: prng(snapshot.version) }, { explain: 0 });
    if (decision.ok || decision.remedy?.kind !== "preempt") break;
    const { node, victims: chosen } = decision.remedy;
    const victims = await extenders.victims(pod, must(snapshot.node(node), "it was chosen"), chosen);
    if (victims !== null) return { ...waiting, advice: { ...extenderResult, preemption: { node, victims } } };
    open.delete(node);
  }
  return { ...waiting, advice: extenderResult };
}
