import type { KubeObject, OwnerReference } from "../../api/meta.ts";
import type { ResourceInfo } from "../../api/resources.ts";
import { type Action, type Decision, independent, makeDecision, sequenceOf } from "./action.ts";

export const foregroundFinalizer = "foregroundDeletion";
export const orphanFinalizer = "orphan";

/**
 * The state of an owner. `solid`: it exists. `waiting`: it is in foreground deletion. `absent`: a live lookup found
 * nothing or a different UID. `unresolvable`: its kind is not served, or it is namespaced and the dependent is not.
 */
export type OwnerState = "solid" | "waiting" | "absent" | "unresolvable";

export interface Dependent {
  readonly info: ResourceInfo;
  readonly object: Readonly<KubeObject>;
}

export interface GarbageView {
  readonly info: ResourceInfo;
  readonly object: Readonly<KubeObject>;
  /** The owners, in the order of `metadata.ownerReferences`. */
  readonly owners: readonly { readonly reference: OwnerReference; readonly state: OwnerState }[];
  /** The objects that name this one as an owner. */
  readonly dependents: readonly Dependent[];
}

/** Returns whether the object is being deleted with a foreground or orphan finalizer. */
export function holdsDependents(object: Readonly<KubeObject>): boolean {
  const finalizers = object.metadata?.finalizers ?? [];
  return object.metadata?.deletionTimestamp !== undefined &&
    (finalizers.includes(foregroundFinalizer) || finalizers.includes(orphanFinalizer));
}

/** Decides the garbage collection of one object, whose owners and dependents have been looked up. */
export function reconcileGarbage(view: GarbageView): Decision {
  const { info, object, owners, dependents } = view;
  const finalizers = object.metadata?.finalizers ?? [];
  if (object.metadata?.deletionTimestamp !== undefined) {
    if (finalizers.includes(orphanFinalizer)) return orphan(view);
    if (finalizers.includes(foregroundFinalizer)) return foreground(view);
    return makeDecision([]);
  }
  if (owners.length === 0) return makeDecision([]);
  const has = (state: OwnerState) => owners.some((owner) => owner.state === state);
  if (has("solid") || has("unresolvable")) {
    // The object still has an owner, so only remove the dangling references.
    const solidOwners = owners.filter(({ state }) => state === "solid" || state === "unresolvable");
    if (solidOwners.length === owners.length) return makeDecision([]);
    return makeDecision([setOwners(info, object, solidOwners.map((owner) => owner.reference))]);
  }
  if (has("waiting") && dependents.length > 0) {
    // If a dependent is already in foreground deletion, there may be a cycle. Unblock the owners to avoid a deadlock.
    const circular = dependents.some(({ object: each }) =>
      each.metadata?.deletionTimestamp !== undefined &&
      (each.metadata.finalizers ?? []).includes(foregroundFinalizer)
    );
    if (!circular) return makeDecision([remove(info, object, "Foreground")]);
    // An owner that is not blocked by this object may go on waiting for others, so the deletion does not wait for it.
    if (!owners.some(({ reference }) => reference.blockOwnerDeletion)) {
      return makeDecision([remove(info, object, "Background")]);
    }
    return makeDecision([
      setOwners(info, object, owners.map(({ reference }) => ({ ...reference, blockOwnerDeletion: false }))),
    ]);
  }
  const policy = finalizers.includes(orphanFinalizer)
    ? "Orphan"
    : finalizers.includes(foregroundFinalizer)
    ? "Foreground"
    : "Background";
  return makeDecision([remove(info, object, policy)]);
}

/** Removes the object from its dependents' owner references, and then removes the orphan finalizer. */
function orphan({ info, object, dependents }: GarbageView): Decision {
  const uid = object.metadata?.uid;
  const actions = dependents.flatMap(({ info: kind, object: each }) => {
    const others = (each.metadata?.ownerReferences ?? []).filter((reference) => reference.uid !== uid);
    return independent(sequenceOf(each), [setOwners(kind, each, others)]);
  });
  // The finalizer is removed in a later sync, once no dependent refers to the object.
  return makeDecision(actions.length > 0 ? actions : [dropFinalizer(info, object, orphanFinalizer)]);
}

/** Removes the foreground finalizer once no blocking dependent remains. */
function foreground({ info, object, dependents }: GarbageView): Decision {
  const uid = object.metadata?.uid;
  const blocking = dependents.filter(({ object: each }) =>
    (each.metadata?.ownerReferences ?? []).some((reference) =>
      reference.uid === uid && reference.blockOwnerDeletion === true
    )
  );
  return makeDecision(blocking.length === 0 ? [dropFinalizer(info, object, foregroundFinalizer)] : []);
}

function setOwners(info: ResourceInfo, object: Readonly<KubeObject>, references: readonly OwnerReference[]): Action {
  const ownerReferences = references.length === 0 ? null : references;
  return { kind: "patch", info, object, patch: { metadata: { ownerReferences } } };
}

function dropFinalizer(info: ResourceInfo, object: Readonly<KubeObject>, finalizer: string): Action {
  const finalizers = (object.metadata?.finalizers ?? []).filter((each) => each !== finalizer);
  return { kind: "patch", info, object, patch: { metadata: { finalizers } } };
}

function remove(
  info: ResourceInfo,
  object: Readonly<KubeObject>,
  propagationPolicy: "Foreground" | "Background" | "Orphan",
): Action {
  // The decision depends on the owner references, so require the same resourceVersion and not only the UID.
  return { kind: "delete", info, objects: [object], propagationPolicy, sameVersion: true };
}
