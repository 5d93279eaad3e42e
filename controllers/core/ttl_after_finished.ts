import type { Job } from "../../api/gen/types.ts";
import { jobs } from "../../api/resources.ts";
import { parseTime, type Rebase, unstepped } from "../../api/time.ts";
import { decide, type Decision } from "./action.ts";

/** Deletes a Job and its pods `ttlSecondsAfterFinished` after it finishes. @param now ms since the epoch */
export function expireJob(job: Readonly<Job>, now: number, rebase: Rebase = unstepped): Decision {
  const ttlSeconds = job.spec?.ttlSecondsAfterFinished;
  if (ttlSeconds === undefined || job.metadata?.deletionTimestamp !== undefined) return decide([]);
  const end = job.status?.conditions?.find(({ type, status }) =>
    (type === "Complete" || type === "Failed") && status === "True"
  );
  const since = parseTime(end?.lastTransitionTime ?? "");
  if (since === undefined) return decide([]);
  const left = rebase(since) + ttlSeconds * 1000 - now;
  if (left > 0) return decide([], left);
  // Require the same resourceVersion, because the TTL may have just been extended.
  return decide([{
    kind: "delete",
    info: jobs,
    objects: [job],
    propagationPolicy: "Foreground",
    sameVersion: true,
  }]);
}
