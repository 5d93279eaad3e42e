import type {
  CronJob,
  DaemonSet,
  Deployment,
  Job,
  Pod,
  ReplicaSet,
  StatefulSet,
} from "../../../../../api/gen/types.ts";
import type { KubeObject } from "../../../../../api/meta.ts";
import { equalTemplates } from "../../../../../api/pod_templates.ts";
import { isControlledBy } from "../../../../../api/pods.ts";
import { pods, replicaSets, type ResourceInfo } from "../../../../../api/resources.ts";
import { formatAge } from "../../../../../api/table/duration.ts";
import { goText } from "../output/json.ts";
import { targetOf } from "../selection.ts";
import type { KubectlSession } from "../session.ts";
import {
  controlledBy,
  fields,
  header,
  labelsAndAnnotations,
  type Lines,
  listed,
  names,
  pairs,
  section,
  selectorText,
  timeText,
} from "./layout.ts";
import { templateLines } from "./pod.ts";

/** Returns the objects from the oldest to the newest. */
async function ownedBy<T extends KubeObject>(
  { client }: KubectlSession,
  owner: KubeObject,
  info: ResourceInfo,
): Promise<T[]> {
  const { items } = await client.list<T>(info, { namespace: targetOf(owner).namespace });
  const createdMs = ({ metadata }: T) => Date.parse(metadata?.creationTimestamp ?? "");
  return items.filter(({ metadata }) => isControlledBy(metadata, owner.metadata?.uid)).sort((a, b) =>
    createdMs(a) - createdMs(b)
  );
}

function conditionLines({ status }: Deployment | ReplicaSet): Lines {
  return section(
    "Conditions",
    status?.conditions && [
      header("Type", "Status", "Reason"),
      status.conditions.map((each) => `${each.type} \t${each.status}\t${each.reason ?? ""}`),
    ],
  );
}

function seconds(count: number | undefined): string | undefined {
  return count === undefined ? undefined : `${count}s`;
}

export async function describeDeployment(deployment: Deployment, session: KubectlSession): Promise<Lines> {
  const { metadata, spec, status } = deployment;
  const { updatedReplicas = 0, replicas = 0, availableReplicas = 0, unavailableReplicas = 0 } = status ?? {};
  const rolling = spec?.strategy?.rollingUpdate;
  const sets = await ownedBy<ReplicaSet>(session, deployment, replicaSets);
  const current = sets.find((each) => {
    const template = each.spec?.template;
    const { "pod-template-hash": _hash, ...labels } = template?.metadata?.labels ?? {};
    return equalTemplates({ ...template, metadata: { ...template?.metadata, labels } }, spec?.template ?? {});
  });
  const setsText = (list: readonly ReplicaSet[]) =>
    list.map((each) => `${each.metadata?.name} (${each.status?.replicas ?? 0}/${each.spec?.replicas} replicas created)`)
      .join(", ") || "<none>";
  return [
    names(deployment),
    `CreationTimestamp:\t${timeText(metadata?.creationTimestamp)}`,
    labelsAndAnnotations(deployment),
    fields({
      Selector: selectorText(spec?.selector),
      Replicas:
        `${spec?.replicas} desired | ${updatedReplicas} updated | ${replicas} total | ${availableReplicas} available | ${unavailableReplicas} unavailable`,
      StrategyType: spec?.strategy?.type,
      MinReadySeconds: spec?.minReadySeconds ?? 0,
      RollingUpdateStrategy: rolling && `${rolling.maxUnavailable} max unavailable, ${rolling.maxSurge} max surge`,
    }),
    templateLines(spec?.template),
    conditionLines(deployment),
    sets.length &&
    fields({
      OldReplicaSets: setsText(sets.filter((each) => each !== current)),
      NewReplicaSet: setsText(current ? [current] : []),
    }),
  ];
}

async function podsStatusLine(set: KubeObject, session: KubectlSession): Promise<string> {
  const owned = await ownedBy<Pod>(session, set, pods);
  const count = (phase: string) => owned.filter(({ status }) => status?.phase === phase).length;
  return `Pods Status:\t${count("Running")} Running / ${count("Pending")} Waiting / ${count("Succeeded")} Succeeded / ${
    count("Failed")
  } Failed`;
}

export async function describeStatefulSet(set: StatefulSet, session: KubectlSession): Promise<Lines> {
  const { metadata, spec, status } = set;
  const claims = spec?.volumeClaimTemplates?.map((claim) =>
    fields({
      Name: claim.metadata?.name,
      StorageClass: claim.spec?.storageClassName ?? "",
      Labels: listed(pairs(claim.metadata?.labels)),
      Annotations: listed(pairs(claim.metadata?.annotations)),
      Capacity: claim.spec?.resources?.requests?.storage,
      "Access Modes": goText(claim.spec?.accessModes),
    })
  );
  return [
    names(set),
    fields({ CreationTimestamp: timeText(metadata?.creationTimestamp), Selector: selectorText(spec?.selector) }),
    labelsAndAnnotations(set),
    fields({
      Replicas: `${spec?.replicas} desired | ${status?.replicas ?? 0} total`,
      "Update Strategy": spec?.updateStrategy?.type,
      "  Partition": spec?.updateStrategy?.rollingUpdate?.partition,
      "  MaxUnavailable": spec?.updateStrategy?.rollingUpdate?.maxUnavailable,
    }),
    await podsStatusLine(set, session),
    templateLines(spec?.template),
    section("Volume Claims", claims, "<none>"),
  ];
}

export async function describeDaemonSet(set: DaemonSet, session: KubectlSession): Promise<Lines> {
  const { spec, status } = set;
  return [
    names(set),
    fields({
      Selector: selectorText(spec?.selector),
      "Node-Selector": pairs(spec?.template.spec?.nodeSelector).join(",") || "<none>",
    }),
    labelsAndAnnotations(set),
    `Desired Number of Nodes Scheduled: ${status?.desiredNumberScheduled ?? 0}`,
    `Current Number of Nodes Scheduled: ${status?.currentNumberScheduled ?? 0}`,
    `Number of Nodes Scheduled with Up-to-date Pods: ${status?.updatedNumberScheduled ?? 0}`,
    `Number of Nodes Scheduled with Available Pods: ${status?.numberAvailable ?? 0}`,
    `Number of Nodes Misscheduled: ${status?.numberMisscheduled ?? 0}`,
    await podsStatusLine(set, session),
    templateLines(spec?.template),
  ];
}

export async function describeReplicaSet(set: ReplicaSet, session: KubectlSession): Promise<Lines> {
  return [
    names(set),
    `Selector:\t${selectorText(set.spec?.selector)}`,
    labelsAndAnnotations(set),
    controlledBy(set),
    `Replicas:\t${set.status?.replicas ?? 0} current / ${set.spec?.replicas} desired`,
    await podsStatusLine(set, session),
    templateLines(set.spec?.template),
    conditionLines(set),
  ];
}

export function describeJob(job: Job): Lines {
  const { spec } = job;
  const { startTime, completionTime, active = 0, ready, succeeded = 0, failed = 0, completedIndexes } = job.status ??
    {};
  return [
    names(job),
    `Selector:\t${selectorText(spec?.selector)}`,
    labelsAndAnnotations(job),
    controlledBy(job),
    fields({
      Parallelism: spec?.parallelism,
      Completions: spec?.completions ?? "<unset>",
      "Completion Mode": spec?.completionMode,
      Suspend: spec?.suspend,
      "Backoff Limit": spec?.backoffLimit,
      "TTL Seconds After Finished": spec?.ttlSecondsAfterFinished,
      "Start Time": startTime && timeText(startTime),
      "Completed At": completionTime && timeText(completionTime),
      Duration: completionTime && formatAge(startTime, Date.parse(completionTime)),
      "Active Deadline Seconds": seconds(spec?.activeDeadlineSeconds),
      "Pods Statuses": `${active} Active${
        ready === undefined ? "" : ` (${ready} Ready)`
      } / ${succeeded} Succeeded / ${failed} Failed`,
      "Completed Indexes": spec?.completionMode === "Indexed" ? completedIndexes || "<none>" : undefined,
    }),
    templateLines(spec?.template),
  ];
}

export function describeCronJob(cronJob: Partial<CronJob>): Lines {
  const { spec, status } = cronJob;
  const job = spec?.jobTemplate.spec;
  return [
    names(cronJob),
    labelsAndAnnotations(cronJob),
    fields({
      Schedule: spec?.schedule,
      "Concurrency Policy": spec?.concurrencyPolicy,
      Suspend: spec?.suspend ? "True" : "False",
      "Successful Job History Limit": spec?.successfulJobsHistoryLimit,
      "Failed Job History Limit": spec?.failedJobsHistoryLimit,
      "Starting Deadline Seconds": seconds(spec?.startingDeadlineSeconds) ?? "<unset>",
      Selector: selectorText(job?.selector) || "<unset>",
      Parallelism: job?.parallelism ?? "<unset>",
      Completions: job?.completions ?? "<unset>",
      "Active Deadline Seconds": seconds(job?.activeDeadlineSeconds),
    }),
    templateLines(job?.template),
    fields({
      "Last Schedule Time": status?.lastScheduleTime ? timeText(status.lastScheduleTime) : "<unset>",
      "Active Jobs": status?.active?.map(({ name }) => name).join(", ") || "<none>",
    }),
  ];
}
