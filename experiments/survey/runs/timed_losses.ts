/** Plans the runs of the losses whose outcome depends on time or on the API: rollouts, scalings and webhooks. */
import type { Deployment, StatefulSet, ValidatingWebhookConfiguration } from "../../../api/gen/types.ts";
import { scaledValue } from "../../../api/int_or_string.ts";
import { sortedJson } from "../../../api/pods.ts";
import { must } from "../../../base/assert.ts";
import type { ManifestObject } from "../../../cluster/model/mod.ts";
import { rolloutLimitsOf } from "../../../controllers/core/rolling.ts";
import { parseObjectReference } from "../../engine/experiment_file/references.ts";
import { nameOf } from "../../objects/objects.ts";
import { applicationOf, type Workload } from "../input/application.ts";
import type { SurveySubject } from "../input/input.ts";
import { podWebhooksOf, webhooksOf } from "../input/routes.ts";
import { withFinishingUpdates } from "../input/updates.ts";
import { hasRollout } from "../input/workloads.ts";
import { type Loss, targetOf } from "../losses.ts";
import type { Scene } from "../scene.ts";
import { clusterOfCopies, webhookCopyOf } from "./copies.ts";
import { batchesOf, type RunPlan } from "./runner.ts";
import type { SavedState } from "./saved_state.ts";

export function webhookLossesOf({ given }: SurveySubject, workloads: readonly Workload[]): Loss[] {
  const webhooks = webhooksOf(given);
  return workloads.filter((each) => each.replicas && podWebhooksOf(each, webhooks).length > 0).map(({ name }) => (
    { name: `loss of all pods of ${name}`, kind: "webhook", place: "", workloads: [name] }
  ));
}

/** Whether anything but the size of stand-in nodes could keep a workload from its autoscaler's maximum. */
export function mayNotScale(
  workload: Workload,
  { hasRealNodes }: SurveySubject,
  state: SavedState | undefined,
): boolean {
  return hasRealNodes ||
    /"(requiredDuring\w+|hostPort|hostNetwork|persistentVolumeClaim|nodeName|DoNotSchedule)"/.test(
      sortedJson(workload.template),
    ) ||
    (state?.groupOf(workload)?.objects.some(({ kind }) => kind === "ResourceQuota") ?? false);
}

/** Whether the pods that a rollout may take at once, and those on the lost nodes, could be all of a workload's. */
export function isAtRiskInRollout(workload: Workload, lost: ReadonlySet<string>, { hostsOf }: Scene): boolean {
  const hosts = hostsOf(workload);
  const spared = hosts.filter((node) => !lost.has(node)).length;
  if (!hasRollout(workload) || workload.replicas === null || spared === hosts.length) return false;
  // The casts are safe, because they follow a check of the kind.
  const unavailable = workload.object.kind === "Deployment"
    ? rolloutLimitsOf(workload.object as Deployment).unavailable
    : scaledValue(
      (workload.object as StatefulSet).spec?.updateStrategy?.rollingUpdate?.maxUnavailable ?? 1,
      hosts.length,
      "up",
    );
  return spared > 0 && spared <= (unavailable ?? 1);
}

/**
 * Returns the runs of a loss on some workloads.
 * @param state gives each run only the workloads that it needs. Without it, everything is installed anew.
 */
export function plansOf(
  loss: Loss,
  workloads: readonly Workload[],
  subject: SurveySubject,
  state?: SavedState,
): RunPlan[] {
  if (workloads.length === 0) return [];
  if (loss.kind === "webhook") return [webhookPlanOf(loss, must(workloads[0], "it names one"), subject, state)];
  if (state !== undefined) {
    return batchesOf(Map.groupBy(workloads, (each) => state.groupOf(each)).values(), (each) => each)
      .map((batch) => ({ loss, workloads: batch, cluster: state.partFor(batch) }));
  }
  const resources = ["deployments", "statefulsets", "replicasets"] as const;
  const places = loss.isWorstPlacement
    ? workloads.map(({ object }) => ({
      object: parseObjectReference(nameOf(object), "default", resources),
      target: targetOf(loss),
    }))
    : [];
  return [{ loss, workloads, cluster: { ...withFinishingUpdates(subject.cluster, subject.updates), places } }];
}

/** The webhooks are narrowed to the creation of pods. In a running cluster, the run has only a copy of their workload. */
function webhookPlanOf(loss: Loss, workload: Workload, subject: SurveySubject, state: SavedState | undefined): RunPlan {
  const rules = [{ operations: ["CREATE"], apiGroups: [""], apiVersions: ["v1"], resources: ["pods"] }];
  const byConfiguration = Map.groupBy(podWebhooksOf(workload, webhooksOf(subject.given)), ({ from }) => from);
  const webhooks = [...byConfiguration].map(([{ object, file }, own]): ManifestObject => {
    const narrowed: ValidatingWebhookConfiguration = {
      ...object,
      metadata: { name: object.metadata?.name ?? "" },
      webhooks: own.map(({ hook }) => ({ ...hook, rules })),
    };
    return { object: narrowed, file };
  });
  if (!subject.isRunning) {
    return {
      loss,
      webhooks,
      workloads: [workload],
      cluster: state?.partFor([workload]) ?? withFinishingUpdates(subject.cluster, subject.updates),
    };
  }
  const cluster = clusterOfCopies(subject, webhookCopyOf(workload, subject));
  return { loss, webhooks, workloads: applicationOf(cluster.objects).workloads, cluster };
}
