/** The order and the lengths of an episode's faults. */
import type { Prng } from "../../../base/prng.ts";
import type { ClusterTimers } from "../../../cluster/model/mod.ts";
import type { SimCluster } from "../../../cluster/sim/mod.ts";
import { pick } from "../../kit/random.ts";
import { drawControlPlaneFault, drawWorkerPartition, type Fault } from "./faults.ts";

export interface TimedFault extends Fault {
  readonly forMs: number;
}

/** A partition of workers, a fault of the control plane, or one after the other. */
export interface Plan {
  readonly workers?: TimedFault;
  readonly controlPlane?: TimedFault;
  /** The time from the heal of the workers to the second fault. Without it, they stay cut off until that fault ends. */
  readonly gapMs?: number;
}

/** Returns how long the application with disks tolerates an unreachable node, which is less than most profiles' default. */
export function tolerationMs({ node }: ClusterTimers): number {
  return 3 * node.heartbeatMs;
}

/** Many faults end close to a deadline, where a race decides what happens. */
export function drawPlan(random: Prng, cluster: SimCluster, timers: ClusterTimers): Plan {
  const { heartbeatMs, monitorGraceMs: graceMs } = timers.node;
  const between = (fromMs: number, toMs: number) => fromMs + random.next() * (toMs - fromMs);
  const workers = {
    ...drawWorkerPartition(random, cluster),
    forMs: pick(random, [
      between(0, 2 * graceMs),
      between(graceMs, graceMs + tolerationMs(timers)),
      between(graceMs, Math.max(2 * graceMs, 30_000)),
    ]),
  };
  const controlPlane = {
    ...drawControlPlaneFault(random, cluster),
    forMs: pick(random, [between(0, graceMs), between(graceMs / 2, graceMs), between(graceMs, 3 * graceMs)]),
  };
  return pick<Plan>(random, [
    { controlPlane },
    { controlPlane },
    { workers },
    { workers, controlPlane },
    { workers, controlPlane, gapMs: between(0, heartbeatMs) },
  ]);
}
