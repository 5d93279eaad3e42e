import { equalJson } from "../../api/json_value.ts";
import type {
  ControllerRevision,
  PersistentVolumeClaim,
  Pod,
  StatefulSet,
  StatefulSetSpec,
  StatefulSetStatus,
} from "../../api/gen/types.ts";
import { isPodAvailable, isPodReady } from "../../api/pods.ts";
import { pods, statefulSets } from "../../api/resources.ts";
import { defaultFeatures, type Features } from "../../api/versions/mod.ts";
import { type Action, type Decision, makeDecision, omitZeroFields } from "./action.ts";
import { claimChildren, workloadSelector } from "./claim.ts";
import {
  claimRevisions,
  compareByRevision,
  type RevisionHistory,
  syncRevisionHistory,
  templatePatch,
  truncateHistory,
} from "./controller_revision.ts";
import { msUntilNextAvailable } from "./replica_pods.ts";
import { ordinalOfPodName, replicasOf, revisionOf } from "./stateful_pods.ts";
import { planPodActions, type StatefulState } from "./stateful_steps.ts";

export interface StatefulSetView {
  /** Defaults to those of Kubernetes 1.36. */
  readonly features?: Features | undefined;
  readonly statefulSet: Readonly<StatefulSet>;
  /** The namespace's pods that the StatefulSet controls or that have no controller. */
  readonly pods: readonly Readonly<Pod>[];
  /** The namespace's ControllerRevisions that the StatefulSet controls or that have no controller. */
  readonly revisions: readonly Readonly<ControllerRevision>[];
  /** Finds a revision in the namespace by name, regardless of its owner. */
  readonly revisionNamed: (name: string) => Readonly<ControllerRevision> | undefined;
  readonly claimNamed: (name: string) => Readonly<PersistentVolumeClaim> | undefined;
  readonly burst: number;
}

/** Pods are created in order and deleted in reverse. `now` is epoch ms. @see kubernetes pkg/controller/statefulset */
export function reconcileStatefulSet(view: StatefulSetView, now: number): Decision {
  const { statefulSet } = view;
  const { spec, metadata, status } = statefulSet;
  const selector = workloadSelector(spec);
  if (spec === undefined || selector === undefined) return makeDecision([]);
  const owner = { info: statefulSets, object: statefulSet };
  const isMember = (pod: Readonly<Pod>) => ordinalOf(statefulSet, pod) !== undefined;
  const claimed = claimChildren(owner, selector, pods, view.pods, isMember);
  const revisions = claimRevisions(owner, selector, view.revisions);
  // Adopt first, because adoption changes the input of the following steps.
  const adoptions = [...revisions.actions, ...claimed.actions];
  if (adoptions.length > 0) return makeDecision(adoptions);

  const history = syncRevisionHistory(
    {
      ...owner,
      data: templatePatch(spec.template, view.features),
      labels: spec.template.metadata?.labels,
      hashLabel: "controller.kubernetes.io/hash",
      collisionCount: status?.collisionCount ?? 0,
    },
    revisions.owned,
    view.revisionNamed,
  );
  const members = claimed.owned.map((pod) => [ordinalOf(statefulSet, pod) ?? -1, pod] as const);
  const { features = defaultFeatures } = view;
  const current = revisions.owned.find((each) => each.metadata?.name === status?.currentRevision) ?? history.current;
  const state: StatefulState = {
    features,
    set: statefulSet,
    pods: new Map(members.sort(([a], [b]) => a - b)),
    current,
    update: history.current,
    partition: partitionOf(spec, countOfRevision(claimed.owned, current.metadata?.name), features),
    claimNamed: view.claimNamed,
    burst: view.burst,
    now,
  };
  const update = statusUpdate(state, history.collisionCount);
  if (metadata?.deletionTimestamp !== undefined) return makeDecision(update);
  const actions = [
    ...history.actions,
    // Write the status before creating pods, so that a failed creation does not block the update.
    ...update,
    ...planPodActions(state),
    ...withoutOldHistory(state, history),
  ];
  return makeDecision(actions, msUntilNextAvailable(claimed.owned, spec.minReadySeconds ?? 0, now));
}

/**
 * `type: RollingUpdate` without `rollingUpdate` has no partition, and the number of current pods stands in for it
 * (newVersionedStatefulSetPod). A parallel update with a budget would delete each such pod again before it is ready.
 */
export function partitionOf(spec: Readonly<StatefulSetSpec>, currentReplicas: number, features: Features): number {
  const { type, rollingUpdate } = spec.updateStrategy ?? {};
  if (type !== "RollingUpdate" || rollingUpdate !== undefined) return rollingUpdate?.partition ?? 0;
  return spec.podManagementPolicy === "Parallel" && features.has("MaxUnavailableStatefulSet") ? 0 : currentReplicas;
}

function countOfRevision(pods: readonly Readonly<Pod>[], name: string | undefined): number {
  return pods.filter((pod) => pod.metadata?.deletionTimestamp === undefined && revisionOf(pod) === name).length;
}

function ordinalOf(set: Readonly<StatefulSet>, pod: Readonly<Pod>): number | undefined {
  return ordinalOfPodName(set, pod.metadata?.name ?? "");
}

/** Revisions that are in use do not count towards the history limit. */
function withoutOldHistory({ set, pods, current }: StatefulState, { olds, duplicates }: RevisionHistory): Action[] {
  const used = new Set([current.metadata?.name, ...[...pods.values()].map(revisionOf)]);
  const unused = [...olds, ...duplicates].filter((each) => !used.has(each.metadata?.name)).sort(compareByRevision);
  return truncateHistory(unused, set.spec?.revisionHistoryLimit ?? 10, () => false);
}

function statusUpdate(state: StatefulState, collisionCount: number | undefined): Action[] {
  const { set } = state;
  const status = statusOf(state, collisionCount);
  if (equalJson(status, set.status ?? {})) return [];
  return [{ kind: "updateStatus", info: statefulSets, object: { ...set, status } as StatefulSet }];
}

function statusOf(state: StatefulState, collisionCount: number | undefined): StatefulSetStatus {
  const { set, now } = state;
  const pods = [...state.pods.values()];
  const current = state.current.metadata?.name ?? "";
  const update = state.update.metadata?.name ?? "";
  const ready = pods.filter((pod) => pod.status?.phase === "Running" && isPodReady(pod));
  const counts = {
    replicas: pods.length,
    readyReplicas: ready.length,
    availableReplicas: ready.filter((pod) => isPodAvailable(pod, set.spec?.minReadySeconds ?? 0, now)).length,
    updatedReplicas: countOfRevision(pods, update),
  };
  const canComplete = set.spec?.updateStrategy?.type === "RollingUpdate" ||
    state.features.has("onDeleteUpdatesComplete");
  const isComplete = canComplete &&
    [counts.updatedReplicas, counts.readyReplicas, counts.replicas].every((count) => count === replicasOf(set));
  const status: StatefulSetStatus = {
    ...set.status,
    ...counts,
    currentReplicas: isComplete ? counts.updatedReplicas : countOfRevision(pods, current),
    currentRevision: isComplete ? update : current,
    updateRevision: update,
    observedGeneration: set.metadata?.generation ?? 0,
    collisionCount: collisionCount ?? 0,
  };
  return omitZeroFields(status, ["observedGeneration", "readyReplicas", "currentReplicas", "updatedReplicas"]);
}
