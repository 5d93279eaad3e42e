import type { Job } from "../../api/gen/types.ts";
import { jobs } from "../../api/resources.ts";
import { type ClockJumpCorrection, noClockJumpCorrection, parseTime } from "../../api/time.ts";
import { type Decision, makeDecision } from "./action.ts";

/** Deletes a Job and its pods `ttlSecondsAfterFinished` after it finishes. @param now ms since the epoch */
export function expireJob(
  job: Readonly<Job>,
  now: number,
  rebase: ClockJumpCorrection = noClockJumpCorrection,
): Decision {
  const ttlSeconds = job.spec?.ttlSecondsAfterFinished;
  if (ttlSeconds === undefined || job.metadata?.deletionTimestamp !== undefined) return makeDecision([]);
  const end = job.status?.conditions?.find(({ type, status }) =>
    (type === "Complete" || type === "Failed") && status === "True"
  );
  const since = parseTime(end?.lastTransitionTime ?? "");
  if (since === undefined) return makeDecision([]);
  const remainingMs = rebase(since) + ttlSeconds * 1000 - now;
  if (remainingMs > 0) return makeDecision([], remainingMs);
  // Require the same resourceVersion, because the TTL may have just been extended.
  return makeDecision([{
    kind: "delete",
    info: jobs,
    objects: [job],
    propagationPolicy: "Foreground",
    sameVersion: true,
  }]);
}
