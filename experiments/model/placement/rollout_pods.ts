/** Describes a workload's rollout for the bounds of `quota_races.ts` and `node_races.ts`. */
import type { Pod } from "../../../api/gen/types.ts";

/** The pods that a workload has when its rollout begins, and those that it is going to create. */
export interface RolloutPods {
  readonly name: string;
  /** A daemon's pods stay on their nodes, and a task's pods end by themselves, so only the others can fill any gap. */
  readonly role: "daemon" | "task" | "replicas";
  readonly old: readonly Pod[];
  readonly oldNodes: readonly string[];
  readonly next: readonly Pod[];
  /** How many old pods may end before a new one exists. */
  readonly unavailable: number;
}

/** Returns what a step needs beyond the larger of the workload's totals. It is negative if the step frees more. */
export function neededForStep({ role, old, next, unavailable }: RolloutPods, before: bigint, after: bigint): bigint {
  const newPod = after / BigInt(next.length);
  if (old.length === 0) return role === "task" ? newPod : 0n;
  const oldPod = before / BigInt(old.length);
  if (unavailable === 0) return oldPod < newPod ? oldPod : newPod;
  return newPod < oldPod ? (newPod - oldPod) * BigInt(Math.min(unavailable, old.length)) : 0n;
}
