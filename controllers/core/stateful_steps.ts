/** This module decides a StatefulSet's next actions on its pods: create, repair, remove or replace. */
import type { ControllerRevision, PersistentVolumeClaim, Pod, StatefulSet } from "../../api/gen/types.ts";
import { isBeingDeleted } from "../../api/meta.ts";
import { isPodAvailable, isPodTerminal } from "../../api/pods.ts";
import { persistentVolumeClaims, pods, statefulSets } from "../../api/resources.ts";
import type { Features } from "../../api/versions/mod.ts";
import { scaledValue } from "../../api/int_or_string.ts";
import { type Action, eventsFor, independent } from "./action.ts";
import { claimName, claimNames, desiredClaimOwnership, isClaimAwaitingDeletion, newClaim } from "./stateful_claims.ts";
import {
  firstOrdinal,
  isOrdinalInRange,
  missingIdentityPatch,
  podName,
  replicasOf,
  revisionOf,
  statefulPod,
  templateOf,
} from "./stateful_pods.ts";

export interface StatefulState {
  readonly features: Features;
  readonly set: Readonly<StatefulSet>;
  /** The set's pods by ordinal, in and outside its range, in ascending order. */
  readonly pods: ReadonlyMap<number, Readonly<Pod>>;
  /** `current` is the revision for pods below the partition, and `update` for the others. */
  readonly current: Readonly<ControllerRevision>;
  readonly update: Readonly<ControllerRevision>;
  /** So many of the lowest ordinals are created from `current`. */
  readonly partition: number;
  readonly claimNamed: (name: string) => Readonly<PersistentVolumeClaim> | undefined;
  readonly burst: number;
  /** The current time in ms since the epoch. */
  readonly now: number;
}

export function planPodActions(state: StatefulState): Action[] {
  return state.set.spec?.podManagementPolicy === "Parallel" ? inParallel(state) : inOrder(state);
}

/**
 * Implements OrderedReady: each pod waits until its predecessors are available. Scale-down follows, highest ordinal
 * first, and then the rolling update. As upstream, a pod that never becomes ready blocks all of this and must be
 * deleted by hand after the template is fixed.
 */
function inOrder(state: StatefulState): Action[] {
  const { set } = state;
  const actions: Action[] = [];
  for (let ordinal = firstOrdinal(set); isOrdinalInRange(set, ordinal); ordinal++) {
    const pod = state.pods.get(ordinal);
    if (pod === undefined) return [...actions, ...creation(state, ordinal)];
    // Replace a terminated pod regardless of its phase, because an evicted pod may be reported as Succeeded.
    if (isPodTerminal(pod)) return [...actions, ...deletion(state, [pod])];
    if (!isAvailable(state, pod)) return isPending(pod) ? [...actions, ...syncClaims(state, ordinal, pod)] : actions;
    actions.push(...repairPod(state, ordinal, pod));
  }
  const condemned = condemnedOf(state);
  for (const [ordinal, pod] of condemned) actions.push(...syncClaims(state, ordinal, pod));
  const last = condemned[0]?.[1];
  if (last === undefined) return [...actions, ...replacement(state)];
  // An unavailable pod may be deleted only if it is the lowest unavailable one outside the range.
  const firstUnavailable = condemned.findLast(([, pod]) => !isAvailable(state, pod))?.[1];
  const canDelete = isAvailable(state, last) || last === firstUnavailable;
  return canDelete ? [...actions, ...deletion(state, [last])] : actions;
}

/** Implements Parallel: creates and deletes pods concurrently, but updates only as many at a time as the strategy allows. */
function inParallel(state: StatefulState): Action[] {
  const { set, burst } = state;
  const repairs: Action[] = [];
  const ended: Readonly<Pod>[] = [];
  const missing: number[] = [];
  for (let ordinal = firstOrdinal(set); isOrdinalInRange(set, ordinal) && missing.length < burst; ordinal++) {
    const pod = state.pods.get(ordinal);
    if (pod === undefined) missing.push(ordinal);
    else if (isPodTerminal(pod)) ended.push(pod);
    else repairs.push(...independent(`${ordinal}`, repairPod(state, ordinal, pod)));
  }
  // A condemned pod's claims get their owner first, or they would outlive it.
  const removals = condemnedOf(state).flatMap(([ordinal, pod]) =>
    independent(`${ordinal}`, [...syncClaims(state, ordinal, pod), ...deletion(state, [pod])])
  );
  return [
    ...repairs,
    ...independent("ended", deletion(state, ended)),
    ...removals,
    ...creations(state, missing),
    ...replacement(state),
  ];
}

/** Returns the pods outside the set's range, highest ordinal first. */
function condemnedOf({ set, pods }: StatefulState): [number, Readonly<Pod>][] {
  return [...pods].filter(([ordinal]) => !isOrdinalInRange(set, ordinal)).reverse();
}

/** Deletes the highest outdated pod at or above the partition, once all higher pods are available. */
function replacement(state: StatefulState): Action[] {
  const { set, update } = state;
  const strategy = set.spec?.updateStrategy;
  if (strategy?.type === "OnDelete") return [];
  const from = firstOrdinal(set) + (strategy?.rollingUpdate?.partition ?? 0);
  if (state.features.has("MaxUnavailableStatefulSet")) return replacementWithinBudget(state, from);
  for (let ordinal = firstOrdinal(set) + replicasOf(set) - 1; ordinal >= from; ordinal--) {
    const pod = state.pods.get(ordinal);
    if (pod === undefined || isPodTerminal(pod) || isBeingDeleted(pod)) return [];
    if (revisionOf(pod) !== update.metadata?.name) return deletion(state, [pod]);
    if (!isAvailable(state, pod)) return [];
  }
  return [];
}

/**
 * Deletes outdated pods, highest ordinal first, until `maxUnavailable` replicas are unavailable (KEP-961). An outdated
 * pod that is unavailable anyway costs nothing, and is always deleted. @param from the lowest ordinal to update
 */
function replacementWithinBudget(state: StatefulState, from: number): Action[] {
  const { set, update } = state;
  const limit = scaledValue(set.spec?.updateStrategy?.rollingUpdate?.maxUnavailable ?? 1, replicasOf(set), "down");
  const replicas = [...state.pods].filter(([ordinal]) => isOrdinalInRange(set, ordinal)).reverse();
  const unavailableCount = replicasOf(set) - replicas.filter(([, pod]) => isAvailable(state, pod)).length;
  const budget = Math.max(0, Math.max(1, limit ?? 1) - unavailableCount);
  const outdated = replicas.flatMap(([ordinal, pod]) =>
    ordinal >= from && !isPodTerminal(pod) && revisionOf(pod) !== update.metadata?.name ? [pod] : []
  );
  return deletion(state, [
    ...outdated.filter((pod) => !isAvailable(state, pod)),
    ...outdated.filter((pod) => isAvailable(state, pod)).slice(0, budget),
  ]);
}

function isPending(pod: Readonly<Pod>): boolean {
  return pod.status?.phase === "Pending";
}

function isAvailable({ set, now }: StatefulState, pod: Readonly<Pod>): boolean {
  return pod.status?.phase === "Running" && !isBeingDeleted(pod) &&
    isPodAvailable(pod, set.spec?.minReadySeconds ?? 0, now);
}

/** Creates the pods whose claims are ready in one batch, and each of the others after its claims. */
function creations(state: StatefulState, ordinals: readonly number[]): Action[] {
  const waiting: Action[] = [];
  const objects: Pod[] = [];
  for (const ordinal of ordinals) {
    const actions = creation(state, ordinal);
    const [only] = actions;
    if (actions.length === 1 && only?.kind === "create" && only.info === pods) objects.push(newPod(state, ordinal));
    else waiting.push(...independent(`${ordinal}`, actions));
  }
  const ready: Action[] = objects.length === 0
    ? []
    : [{ kind: "createMany", info: pods, objects, areDistinct: true, ...podEvents(state, "Create") }];
  return [...independent("creation", ready), ...waiting];
}

function creation(state: StatefulState, ordinal: number): Action[] {
  const { set } = state;
  const makeEvent = eventsFor(statefulSets, set);
  const name = podName(set, ordinal);
  const claims = claimNames(set, ordinal).map(state.claimNamed).filter((each) => each !== undefined);
  if (claims.some((each) => isClaimAwaitingDeletion(set, each, name))) return [];
  const terminatingClaims = claims.filter((each) => each.metadata?.deletionTimestamp !== undefined)
    .map((each) => `pvc ${each.metadata?.name} is being deleted`);
  const claimActions = syncClaims(state, ordinal, { metadata: { name }, status: { phase: "Pending" } });
  if (terminatingClaims.length > 0) {
    const error = terminatingClaims.length === 1 ? terminatingClaims.join() : `[${terminatingClaims.join(", ")}]`;
    const message = `${
      eventVerb(state, "Create")
    } Pod ${name} in StatefulSet ${set.metadata?.name} failed error: ${error}`;
    return [...claimActions, { kind: "announce", event: makeEvent("Warning", "FailedCreate", message) }];
  }
  return [...claimActions, {
    kind: "create",
    info: pods,
    object: newPod(state, ordinal),
    ...podEvents(state, "Create"),
  }];
}

/** Builds a pod. Below the partition it is recreated from the current revision, not the update revision. */
function newPod(state: StatefulState, ordinal: number): Pod {
  const { set, current, update } = state;
  const revision = ordinal < firstOrdinal(set) + state.partition ? current : update;
  const template = templateOf(revision) ?? set.spec?.template ?? {};
  return statefulPod(set, ordinal, template, revision.metadata?.name ?? "");
}

function deletion(state: StatefulState, doomed: readonly Readonly<Pod>[]): Action[] {
  const objects = doomed.filter((pod) => !isBeingDeleted(pod));
  return objects.length === 0 ? [] : [{ kind: "delete", info: pods, objects, ...podEvents(state, "Delete") }];
}

/** A terminating pod is repaired too: if the set has grown again, its claims must no longer be deleted with it. */
function repairPod(state: StatefulState, ordinal: number, pod: Readonly<Pod>): Action[] {
  const patch = missingIdentityPatch(state.set, ordinal, pod);
  const claims = syncClaims(state, ordinal, pod, isPending(pod) || patch?.["spec"] !== undefined);
  if (patch === undefined) {
    // Upstream reports a change to the claims' owners as a pod update.
    const { done } = podEvents(state, "Update");
    const event = { ...done, message: done.message.replace("{name}", podName(state.set, ordinal)) };
    return claims.some(({ kind }) => kind === "patch") ? [...claims, { kind: "announce", event }] : claims;
  }
  return [...claims, { kind: "patch", info: pods, object: pod, patch, ...podEvents(state, "Update") }];
}

/** @param create whether to create missing claims, as needed for a pod that is pending or lacks its volumes */
function syncClaims(state: StatefulState, ordinal: number, pod: Readonly<Pod>, create = isPending(pod)): Action[] {
  const { set } = state;
  const announce = eventsFor(statefulSets, set);
  const scaledDown = !isOrdinalInRange(set, ordinal);
  return (set.spec?.volumeClaimTemplates ?? []).flatMap((template): Action[] => {
    const name = claimName(set, template, ordinal);
    const claim = state.claimNamed(name);
    if (claim === undefined) {
      if (!create || scaledDown) return [];
      const object = newClaim(set, template, ordinal);
      return [{ kind: "create", info: persistentVolumeClaims, object, ...claimEvents(state, pod) }];
    }
    const { owners, conflict } = desiredClaimOwnership(claim, { set, pod, scaledDown });
    const text = `PersistentVolumeClaim ${name} has a conflicting OwnerReference that acts as a manging controller, ` +
      "the retention policy is ignored for this claim";
    return [
      ...(conflict && (create || owners !== undefined)
        ? [{ kind: "announce", event: announce("Warning", "ConflictingController", text) } satisfies Action]
        : []),
      ...(owners === undefined ? [] : [
        {
          kind: "patch",
          info: persistentVolumeClaims,
          object: claim,
          patch: { metadata: { ownerReferences: owners } },
        } satisfies Action,
      ]),
    ];
  });
}

function eventVerb({ features }: StatefulState, verb: string): string {
  return features.has("statefulSetEventsAreCapitalized") ? verb : verb.toLowerCase();
}

function podEvents(state: StatefulState, verb: "Create" | "Update" | "Delete") {
  const { set } = state;
  const announce = eventsFor(statefulSets, set);
  const text = `${eventVerb(state, verb)} Pod {name} in StatefulSet ${set.metadata?.name}`;
  return {
    done: announce("Normal", `Successful${verb}`, `${text} successful`),
    failed: announce("Warning", `Failed${verb}`, `${text} failed error: {error}`),
  };
}

function claimEvents(state: StatefulState, pod: Readonly<Pod>) {
  const { set } = state;
  const create = eventVerb(state, "Create");
  const announce = eventsFor(statefulSets, set);
  const where = `Pod ${pod.metadata?.name} in StatefulSet ${set.metadata?.name}`;
  return {
    done: announce("Normal", "SuccessfulCreate", `${create} Claim {name} ${where} success`),
    failed: announce("Warning", "FailedCreate", `${create} Claim {name} for ${where} failed error: {error}`),
  };
}
