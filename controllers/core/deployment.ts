import { equalJson } from "../../api/json_value.ts";
import type { Deployment, DeploymentCondition, DeploymentStatus, Pod, ReplicaSet } from "../../api/gen/types.ts";
import { quote } from "../../api/go_text.ts";
import { controllerOf, isPodTerminal } from "../../api/pods.ts";
import { deployments, replicaSets } from "../../api/resources.ts";
import { type Action, type Decision, eventsFor, makeDecision } from "./action.ts";
import { claimChildren, workloadSelector } from "./claim.ts";
import {
  annotateCurrentSet,
  cleanUp,
  type DeploymentReplicaSets,
  isSaturated,
  isScalingEvent,
  maxRevision,
  newReplicaSet,
  nextRevision,
  replicaSetName,
  replicaSetPatches,
  revisionAnnotation,
  revisionOf,
  sameTemplate,
  scalingEvent,
  splitReplicaSets,
} from "./deployment_sets.ts";
import {
  calculateStatus,
  hasProgressDeadline,
  isRolloutComplete,
  pausedConditions,
  rolloutStatus,
  withCondition,
} from "./deployment_status.ts";
import {
  newReplicaSetSize,
  type ReplicaCounts,
  rolloutLimitsOf,
  scaleDownOldSets,
  scaleProportionally,
} from "./rolling.ts";
import { type ClockJumpCorrection } from "../../api/time.ts";
import { defaultFeatures, type Features } from "../../api/versions/mod.ts";

export interface DeploymentView {
  /** Defaults to those of Kubernetes 1.36. */
  readonly features?: Features | undefined;
  readonly deployment: Readonly<Deployment>;
  /** The namespace's ReplicaSets that the Deployment controls or that have no controller. */
  readonly replicaSets: readonly Readonly<ReplicaSet>[];
  /** The pods of the Deployment's ReplicaSets, including terminating ones. */
  readonly pods: readonly Readonly<Pod>[];
  /** Any existing ReplicaSet that has the name that the new one would get. */
  readonly namesake: Readonly<ReplicaSet> | undefined;
  /** The error from the last attempt to create a ReplicaSet, if it failed. */
  readonly createFailure: string | null;
  readonly rebase?: ClockJumpCorrection;
}

/**
 * Plans one step of a Deployment: at most one scaling change, then the status. The next step runs when the informers
 * have seen the change.
 * @param now ms since the epoch
 */
export function reconcileDeployment(view: DeploymentView, now: number): Decision {
  const { deployment } = view;
  const selector = workloadSelector(deployment.spec);
  if (deployment.spec === undefined || selector === undefined) return makeDecision([]);
  const { owned, actions } = claimChildren(
    { info: deployments, object: deployment },
    selector,
    replicaSets,
    view.replicaSets,
  );
  // Adopt first, because adoption changes the input of the following steps.
  if (actions.length > 0) return makeDecision(actions);
  const { features = defaultFeatures } = view;
  const sets = splitReplicaSets(deployment, owned, features.has("DeploymentReplicaSetTerminatingReplicas"));
  if (deployment.metadata?.deletionTimestamp !== undefined) return finish(view, sets, [], "counted", now);
  if (deployment.spec.paused === true || isScalingEvent(deployment, sets)) return sync(view, sets, now);
  if (deployment.spec.strategy?.type === "Recreate") return rolloutRecreate(view, sets, now);
  return rolloutRolling(view, sets, now);
}

/** Handles a paused or rescaled Deployment: resizes the existing ReplicaSets without creating one. */
function sync(view: DeploymentView, sets: DeploymentReplicaSets, now: number): Decision {
  const { deployment } = view;
  if (sets.current !== null) annotateCurrentSet(deployment, sets.current, nextRevision(sets.olds));
  resize(deployment, sets);
  const cleanupActions = deployment.spec?.paused === true ? cleanUp(deployment, sets.olds) : [];
  return finish(view, sets, [...replicaSetPatches(deployment, sets), ...cleanupActions], "counted", now);
}

function resize(deployment: Readonly<Deployment>, sets: DeploymentReplicaSets): void {
  const desired = deployment.spec?.replicas ?? 1;
  const shares = sharesOf(sets);
  const active = shares.filter((share) => share.replicas > 0);
  if (active.length <= 1) {
    const only = active[0] ?? sets.current?.share ?? shares.at(-1);
    if (only !== undefined) only.replicas = desired;
  } else if (isSaturated(deployment, sets.current)) {
    for (const old of sets.olds) old.share.replicas = 0;
  } else if (deployment.spec?.strategy?.type !== "Recreate") {
    scaleProportionally(active, desired, rolloutLimitsOf(deployment), deployment.status?.replicas ?? 0);
  }
}

function rolloutRolling(view: DeploymentView, sets: DeploymentReplicaSets, now: number): Decision {
  const { deployment } = view;
  const desired = deployment.spec?.replicas ?? 1;
  const fenceposts = rolloutLimitsOf(deployment);
  if (sets.current === null) {
    const empty: ReplicaCounts = {
      name: "",
      age: Infinity,
      replicas: 0,
      present: 0,
      available: 0,
      maxReplicasBefore: 0,
    };
    return create(view, sets, newReplicaSetSize(empty, [...sharesOf(sets), empty], desired, fenceposts), now);
  }
  annotateCurrentSet(deployment, sets.current, nextRevision(sets.olds));
  const size = newReplicaSetSize(sets.current.share, sharesOf(sets), desired, fenceposts);
  // Scale either up or down in one step, because scaling up uses the surge that scaling down frees.
  if (size !== sets.current.share.replicas) sets.current.share.replicas = size;
  else scaleDownOldSets(sets.current.share, sets.olds.map((old) => old.share), desired, fenceposts);
  return finish(
    view,
    sets,
    [...replicaSetPatches(deployment, sets), ...tidyWhenComplete(deployment, sets)],
    "rollout",
    now,
  );
}

/** Implements the Recreate strategy: all old pods must be gone before a new one is created. */
function rolloutRecreate(view: DeploymentView, sets: DeploymentReplicaSets, now: number): Decision {
  const { deployment } = view;
  const desired = deployment.spec?.replicas ?? 1;
  if (sets.current !== null) annotateCurrentSet(deployment, sets.current, nextRevision(sets.olds));
  if (sets.olds.some((old) => old.share.replicas > 0)) {
    for (const old of sets.olds) old.share.replicas = 0;
    return finish(view, sets, replicaSetPatches(deployment, sets), "rollout", now);
  }
  const currentUid = sets.current?.replicaSet.metadata?.uid;
  const oldPods = view.pods.some((pod) => controllerOf(pod.metadata)?.uid !== currentUid && !isPodTerminal(pod));
  if (oldPods || sets.olds.some((old) => (old.replicaSet.status?.replicas ?? 0) > 0)) {
    return finish(view, sets, replicaSetPatches(deployment, sets), "rollout", now);
  }
  if (sets.current === null) return create(view, sets, desired, now);
  sets.current.share.replicas = desired;
  return finish(
    view,
    sets,
    [...replicaSetPatches(deployment, sets), ...tidyWhenComplete(deployment, sets)],
    "rollout",
    now,
  );
}

function tidyWhenComplete(deployment: Readonly<Deployment>, sets: DeploymentReplicaSets): Action[] {
  return isRolloutComplete(deployment, deployment.status ?? {}) ? cleanUp(deployment, sets.olds) : [];
}

function sharesOf(sets: DeploymentReplicaSets): ReplicaCounts[] {
  const members = [...sets.olds, ...(sets.current === null ? [] : [sets.current])];
  return members.map((member) => member.share).sort((a, b) => a.age - b.age);
}

/** Creates the ReplicaSet for the current template. If an unrelated one has its name, increments collisionCount. */
function create(view: DeploymentView, sets: DeploymentReplicaSets, replicas: number, now: number): Decision {
  const { deployment, namesake, createFailure } = view;
  if (namesake !== undefined && !isCurrentFor(deployment, namesake)) {
    const status = calculateStatus(deployment, sets, pausedConditions(deployment, now), now);
    const collisionCount = (deployment.status?.collisionCount ?? 0) + 1;
    return makeDecision([writeStatus(deployment, { ...status, collisionCount })]);
  }
  const revision = nextRevision(sets.olds);
  const name = replicaSetName(deployment, view.features);
  const object = newReplicaSet(deployment, name, replicas, revision);
  const action: Action = {
    kind: "create",
    info: replicaSets,
    object,
    ...(replicas > 0 ? { done: scalingEvent(deployment, name, 0, replicas) } : {}),
    failed: eventsFor(deployments, deployment)(
      "Warning",
      "ReplicaSetCreateError",
      'Failed to create new replica set "{name}": {error}',
    ),
  };
  const failed = createFailure !== null;
  const conditions = hasProgressDeadline(deployment)
    ? withCondition(pausedConditions(deployment, now), {
      type: "Progressing",
      status: failed ? "False" : "True",
      reason: failed ? "ReplicaSetCreateError" : "NewReplicaSetCreated",
      message: failed
        ? `Failed to create new replica set ${quote(name)}: ${createFailure}`
        : `Created new replica set ${quote(name)}`,
    }, now)
    : pausedConditions(deployment, now);
  // Do not advance observedGeneration while the ReplicaSet cannot be created.
  const status = failed
    ? { ...deployment.status, ...(conditions.length === 0 ? {} : { conditions }) }
    : calculateStatus(deployment, sets, conditions, now);
  // Send the revision annotation with the status update, which saves a write.
  const annotations = { ...deployment.metadata?.annotations, [revisionAnnotation]: String(revision) };
  const revised = failed ? deployment : { ...deployment, metadata: { ...deployment.metadata, annotations } };
  const update = equalJson(status, deployment.status ?? {}) ? [] : [writeStatus(revised, status)];
  // After a failure, write the condition first, because the creation may fail again and abort the sync.
  return makeDecision(failed ? [...update, action] : [action, ...update]);
}

function isCurrentFor(deployment: Readonly<Deployment>, replicaSet: Readonly<ReplicaSet>): boolean {
  return controllerOf(replicaSet.metadata)?.uid === deployment.metadata?.uid &&
    sameTemplate(replicaSet.spec?.template, deployment.spec?.template);
}

/** Completes a step: applies `actions`, then updates the Deployment's revision or, if that is current, its status. */
function finish(
  view: DeploymentView,
  sets: DeploymentReplicaSets,
  actions: readonly Action[],
  status: "counted" | "rollout",
  now: number,
): Decision {
  const { deployment } = view;
  // The history is pruned last, so that an old ReplicaSet that cannot be deleted does not freeze the status.
  const changes = actions.filter(({ kind }) => kind !== "delete");
  const pruning = actions.filter(({ kind }) => kind === "delete");
  const revision = sets.current === null
    ? 0n
    : maxRevision(revisionOf(sets.current.replicaSet), nextRevision(sets.olds));
  if (sets.current !== null && revisionOf(deployment) !== revision) {
    // Skip the status, which would conflict with this patch. Patch through the status subresource, as upstream does,
    // because changing an annotation on the object itself increments the generation.
    const patch = { metadata: { annotations: { [revisionAnnotation]: String(revision) } } };
    const set = { kind: "patch", info: deployments, object: deployment, patch, subresource: "status" } as const;
    return makeDecision([...changes, set, ...pruning]);
  }
  const conditions = foundConditions(deployment, sets, now);
  const { status: next, requeueAfterMs } = status === "rollout"
    ? rolloutStatus(deployment, sets, conditions, now, view.rebase)
    : { status: calculateStatus(deployment, sets, conditions, now), requeueAfterMs: undefined };
  const update = equalJson(next, deployment.status ?? {}) ? [] : [writeStatus(deployment, next)];
  return makeDecision([...changes, ...update, ...pruning], requeueAfterMs);
}

/** Adds the Progressing condition if the current ReplicaSet exists without one, which starts the progress deadline. */
function foundConditions(
  deployment: Readonly<Deployment>,
  sets: DeploymentReplicaSets,
  now: number,
): DeploymentCondition[] {
  const conditions = pausedConditions(deployment, now);
  const known = conditions.some((condition) => condition.type === "Progressing");
  if (known || sets.current === null || !hasProgressDeadline(deployment)) return conditions;
  return withCondition(conditions, {
    type: "Progressing",
    status: "True",
    reason: "FoundNewReplicaSet",
    message: `Found new replica set ${quote(sets.current.share.name)}`,
  }, now);
}

function writeStatus(deployment: Readonly<Deployment>, status: DeploymentStatus): Action {
  const object: Deployment = { ...deployment, status };
  return { kind: "updateStatus", info: deployments, object };
}
