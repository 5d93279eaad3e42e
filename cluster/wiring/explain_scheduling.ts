import type { SchedulingExplanation } from "../../scheduler/mod.ts";
import { queryComponent } from "../host/supervisor/mod.ts";
import { type ClusterSpec, instancesOfKind } from "../model/mod.ts";

/** Asks the schedulers to explain a pod, given as `namespace/name`. Returns null if none of them knows it. */
export async function explainScheduling(spec: ClusterSpec, pod: string): Promise<SchedulingExplanation | null> {
  const answers: SchedulingExplanation[] = [];
  for (const { name } of instancesOfKind(spec, "scheduler")) {
    const text = await queryComponent(spec.name, name, `/why?${new URLSearchParams({ pod })}`);
    if (text !== null) answers.push(JSON.parse(text));
  }
  // Prefer the latest decision, which only the scheduler that was leader at the time has.
  return answers.sort((a, b) => (b.decision?.at ?? 0) - (a.decision?.at ?? 0))[0] ?? null;
}
