import { equalJson } from "../../api/json_value.ts";
import type { Pod, ReplicaSet, ReplicaSetCondition, ReplicaSetStatus } from "../../api/gen/types.ts";
import { matchesSelector, selectorFromLabels } from "../../api/labels.ts";
import { isPodActive, isPodAvailable, isPodReady, isPodTerminal } from "../../api/pods.ts";
import { pods, replicaSets, type ResourceInfo } from "../../api/resources.ts";
import { formatTime } from "../../api/time.ts";
import { defaultFeatures, type Features } from "../../api/versions/mod.ts";
import { type Action, type Decision, makeDecision, omitZeroFields } from "./action.ts";
import { claimChildren, workloadSelector } from "./claim.ts";
import { podsToDelete } from "./pod_ranking.ts";
import { createPodsAction, deletePodsAction, msUntilNextAvailable, podFromTemplate } from "./replica_pods.ts";

export interface ReplicaSetView {
  /** Defaults to those of Kubernetes 1.36. */
  readonly features?: Features | undefined;
  readonly replicaSet: Readonly<ReplicaSet>;
  /** The resource type, which defaults to ReplicaSets. ReplicationControllers use the same logic. */
  readonly info?: ResourceInfo;
  /** The namespace's pods that the ReplicaSet controls or that have no controller. */
  readonly pods: readonly Readonly<Pod>[];
  /** The active pod count by node over all ReplicaSets with the same owner, used to rank pods for deletion. */
  readonly neighbours: ReadonlyMap<string, number>;
  readonly failure: { readonly verb: "create" | "delete"; readonly message: string } | null;
  /** The maximum number of pods to create or delete per sync. */
  readonly burst: number;
}

/** Creates or deletes pods to match the ReplicaSet's replica count. @param now ms since the epoch */
export function reconcileReplicaSet(view: ReplicaSetView, now: number): Decision {
  const { replicaSet, info = replicaSets } = view;
  const spec = replicaSet.spec;
  const selector = workloadSelector(spec);
  if (spec === undefined || selector === undefined) return makeDecision([]);
  const candidates = view.pods.filter((pod) => !isPodTerminal(pod));
  const { owned, actions } = claimChildren({ info, object: replicaSet }, selector, pods, candidates);
  const active = owned.filter(isPodActive);
  const terminating = owned.length - active.length;
  const scaleActions = replicaSet.metadata?.deletionTimestamp === undefined ? scale(view, active, now) : [];

  // With no pods to create or delete, any earlier failure is resolved.
  const failure = scaleActions.length === 0 ? null : view.failure;
  const status = statusOf({ ...view, failure }, active, terminating, now);
  // Write the status first, or a failing creation would block the ReplicaFailure condition that reports it.
  const changed = !equalJson(status, replicaSet.status ?? {});
  const update: Action[] = changed
    ? [{ kind: "updateStatus", info, object: { ...replicaSet, status } as ReplicaSet }]
    : [];
  return makeDecision(
    [...update, ...actions, ...scaleActions],
    msUntilNextAvailable(active, spec.minReadySeconds ?? 0, now),
  );
}

function scale(view: ReplicaSetView, active: readonly Readonly<Pod>[], now: number): Action[] {
  const { replicaSet, burst, info = replicaSets } = view;
  const surplus = active.length - (replicaSet.spec?.replicas ?? 1);
  if (surplus < 0) {
    const template = replicaSet.spec?.template ?? {};
    const objects = Array.from(
      { length: Math.min(-surplus, burst) },
      () => podFromTemplate(info, replicaSet, template),
    );
    return [createPodsAction(info, replicaSet, objects)];
  }
  if (surplus === 0) return [];
  const surplusPods = podsToDelete(active, Math.min(surplus, burst), view.neighbours, now);
  return [deletePodsAction(info, replicaSet, surplusPods)];
}

function statusOf(
  view: ReplicaSetView,
  active: readonly Readonly<Pod>[],
  terminatingReplicas: number,
  now: number,
): ReplicaSetStatus {
  const { replicaSet, info = replicaSets, features = defaultFeatures } = view;
  const minReadySeconds = replicaSet.spec?.minReadySeconds ?? 0;
  const template = selectorFromLabels(replicaSet.spec?.template?.metadata?.labels);
  const { conditions: _, terminatingReplicas: __, ...before } = replicaSet.status ?? { replicas: 0 };
  const conditions = conditionsOf(view, now);
  const counted: ReplicaSetStatus = {
    ...before,
    replicas: active.length,
    fullyLabeledReplicas: active.filter((pod) => matchesSelector(template, pod.metadata?.labels)).length,
    readyReplicas: active.filter(isPodReady).length,
    availableReplicas: active.filter((pod) => isPodAvailable(pod, minReadySeconds, now)).length,
    ...(info === replicaSets && features.has("DeploymentReplicaSetTerminatingReplicas") ? { terminatingReplicas } : {}),
    observedGeneration: Math.max(before.observedGeneration ?? 0, replicaSet.metadata?.generation ?? 0),
    ...(conditions.length === 0 ? {} : { conditions }),
  };
  return omitZeroFields(counted, ["fullyLabeledReplicas", "readyReplicas", "availableReplicas", "observedGeneration"]);
}

function conditionsOf({ replicaSet, failure }: ReplicaSetView, now: number): ReplicaSetCondition[] {
  const before = replicaSet.status?.conditions ?? [];
  const others = before.filter((condition) => condition.type !== "ReplicaFailure");
  if (failure === null) return others;
  // Keep the first failure's message until it is resolved, so that retries do not keep updating the object.
  const known = before.find((condition) => condition.type === "ReplicaFailure");
  return [
    ...others,
    known ?? {
      type: "ReplicaFailure",
      status: "True",
      lastTransitionTime: formatTime(now),
      reason: failure.verb === "create" ? "FailedCreate" : "FailedDelete",
      message: failure.message,
    },
  ];
}
