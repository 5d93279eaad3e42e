/** The sentences that several causes share. */
import { counted } from "../../report/text.ts";
import type { Damage } from "../damage.ts";
import type { Evidence } from "../evidence.ts";
import type { Budget } from "../input/application.ts";
import { majorityOf, whyQuorum } from "../input/workloads.ts";
import { maximumOf } from "../losses.ts";
import type { Diagnosis } from "../weakness.ts";

export function shortText({ after, workload, obstacle, evidence }: Damage<"short">): string {
  return `It stays at ${after} of ${workload.replicas ?? evidence.before} ready pods: ${
    obstacle?.text ?? "no reason is known."
  }`;
}

export function stuckText({ loss, workload, after, obstacle }: Evidence): string {
  const lead = loss.kind === "scale"
    ? `It reaches ${after} of the ${maximumOf(workload)} replicas that ${workload.autoscaler?.name} may ask for`
    : loss.kind === "webhook"
    ? "Its pods do not return"
    : "The rollout does not finish";
  return `${lead}: ${obstacle?.text ?? "no reason is known."}`;
}

export function limitText({ object: { spec: { minAvailable, maxUnavailable } = {} } }: Budget): string {
  if (minAvailable !== undefined) return `minAvailable ${minAvailable}`;
  return maxUnavailable === undefined
    ? "lack of both minAvailable and maxUnavailable"
    : `maxUnavailable ${maxUnavailable}`;
}

/** An upgrade that takes several pods is an error if it leaves none, or no majority of a quorum. */
export function upgradeOutcomeOf(
  { workload, lowest, isServed }: Evidence,
): Pick<Diagnosis, "severity" | "explanation"> {
  const replicas = workload.replicas ?? 0;
  const isOutage = !isServed || lowest < majorityOf(replicas) && whyQuorum(workload) !== undefined;
  return {
    severity: isOutage ? "error" : "warning",
    explanation: `Draining two nodes at a time leaves ${lowest} of ${
      counted(replicas, "replica")
    } of ${workload.name} ready.`,
  };
}
