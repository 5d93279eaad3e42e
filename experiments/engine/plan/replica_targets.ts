/** The steps and targets that are about the replicas of the user's controller. */
import type { FaultRequest } from "../../../cluster/host/faults/mod.ts";
import { usageError } from "../../../cluster/system/portable.ts";
import type { Step } from "../experiment_file/types.ts";

export const replicaFaults = ["kill", "pause", "partition", "shutdown"] as const;
export type ReplicaFault = typeof replicaFaults[number];

const replicaTarget = /^(?:(?:leader-of\/|follower-of\/)?controller|controller-(\d+))$/;

export function replicaName(number: number): string {
  return `controller-${number}`;
}

/** Returns the single targets of a fault, or of a step that ends one. */
export function targetsOfStep(step: Step): string[] {
  const lists = step.kind === "fault" ? step.request.targets : "target" in step && step.target ? [step.target] : [];
  return lists.flatMap((list) => list.split(/[,|]/)).map((each) => each.trim());
}

export function hitsReplicas(step: Step): boolean {
  return targetsOfStep(step).some((target) => replicaTarget.test(target));
}

/** @param replicas is undefined without a controller @throws CliError unless the replicas can take the step */
export function checkReplicaStep(step: Step, replicas: number | undefined): void {
  if (replicas === undefined) throw usageError("it needs the traffic { controller: FILE }");
  for (const target of targetsOfStep(step)) {
    const [whole, number] = replicaTarget.exec(target) ?? [];
    if (whole === undefined) throw usageError(`a step for the controller's replicas cannot also take ${target}`);
    if (number !== undefined && (Number(number) >= replicas || target !== replicaName(Number(number)))) {
      throw usageError(`there is no ${target}, and the last replica is ${replicaName(replicas - 1)}`);
    }
    if (target.startsWith("follower") && replicas === 1) throw usageError("the controller has only one replica");
  }
  if (step.kind === "heal" || step.kind === "resume") return;
  if (step.kind !== "fault" || step.terminates || replicaFaultOf(step.request) === undefined) {
    throw usageError(`a replica takes only ${replicaFaults.join(", ")} and restart`);
  }
  if (step.request.options.oneWay) throw usageError("a replica is cut off in both directions: leave out oneWay");
}

export function replicaFaultOf({ verb }: FaultRequest): ReplicaFault | undefined {
  return replicaFaults.find((each) => each === verb);
}
