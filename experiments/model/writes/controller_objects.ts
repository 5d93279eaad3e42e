/** Makes the object that a controller creates between a workload and its pods. The casts follow a check of the kind. */
import type { CronJob, Deployment } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { jobNameOf, jobOf } from "../../../controllers/core/cron_job.ts";
import { newReplicaSet, replicaSetName } from "../../../controllers/core/deployment_sets.ts";
import { replicasOf } from "../../objects/workloads.ts";

/** An owner has this UID while it does not exist. */
export const standInUid = "00000000-0000-4000-8000-000000000000";

/** Any time of these decades gives a Job's name its usual length. */
const scheduledAt = Date.UTC(2030, 0);

/** Returns the ReplicaSet of a Deployment, or a Job of a CronJob. */
export function controllerObjectOf(given: KubeObject): KubeObject | undefined {
  const workload = { ...given, metadata: { ...given.metadata, uid: standInUid } };
  if (workload.kind === "Deployment") {
    const deployment = workload as Deployment;
    const set = newReplicaSet(deployment, replicaSetName(deployment), replicasOf(workload), 1n);
    return { ...set, apiVersion: "apps/v1", kind: "ReplicaSet" };
  }
  if (workload.kind !== "CronJob") return undefined;
  const cronJob = workload as CronJob;
  return { ...jobOf(cronJob, jobNameOf(cronJob, scheduledAt), scheduledAt), apiVersion: "batch/v1", kind: "Job" };
}
