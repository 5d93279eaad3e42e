/** Builds the PersistentVolumeClaims of a StatefulSet's pods, and sets their owners by its retention policy. */
import type { PersistentVolumeClaim, Pod, StatefulSet } from "../../api/gen/types.ts";
import type { OwnerReference } from "../../api/meta.ts";
import { apiVersionOf, pods, type ResourceInfo, statefulSets } from "../../api/resources.ts";
import { controllerReference } from "./claim.ts";

/** Returns `template-set-ordinal`, the stable name by which a recreated pod finds its claim. */
export function claimName(set: Readonly<StatefulSet>, template: Readonly<PersistentVolumeClaim>, ordinal: number) {
  return `${template.metadata?.name ?? ""}-${set.metadata?.name ?? ""}-${ordinal}`;
}

export function claimNames(set: Readonly<StatefulSet>, ordinal: number): string[] {
  return (set.spec?.volumeClaimTemplates ?? []).map((template) => claimName(set, template, ordinal));
}

export function isClaimOf(set: Readonly<StatefulSet>, name: string): boolean {
  return (set.spec?.volumeClaimTemplates ?? []).some((template) => {
    const prefix = claimName(set, template, 0).slice(0, -1);
    return name.startsWith(prefix) && /^[0-9]+$/.test(name.slice(prefix.length));
  });
}

/** Builds the claim for an ordinal in the set's range, with the owner that the retention policy requires. */
export function newClaim(
  set: Readonly<StatefulSet>,
  template: Readonly<PersistentVolumeClaim>,
  ordinal: number,
): PersistentVolumeClaim {
  const { metadata, spec } = template;
  const namespace = set.metadata?.namespace;
  return {
    metadata: {
      ...metadata,
      name: claimName(set, template, ordinal),
      ...(namespace === undefined ? {} : { namespace }),
      labels: { ...metadata?.labels, ...set.spec?.selector.matchLabels },
      ...(retentionPolicyOf(set).whenDeleted ? { ownerReferences: [controllerReference(statefulSets, set)] } : {}),
    },
    ...(spec === undefined ? {} : { spec }),
  };
}

function retentionPolicyOf(
  { spec }: Readonly<StatefulSet>,
): { readonly whenDeleted: boolean; readonly whenScaled: boolean } {
  const policy = spec?.persistentVolumeClaimRetentionPolicy;
  return { whenDeleted: policy?.whenDeleted === "Delete", whenScaled: policy?.whenScaled === "Delete" };
}

export interface ClaimOwners {
  readonly set: Readonly<StatefulSet>;
  readonly pod: Readonly<Pod>;
  /** The pod's ordinal is outside the set's range, so the pod will be deleted. */
  readonly scaledDown: boolean;
}

export interface ClaimOwnership {
  /** The new owner references, or undefined if no change is needed. */
  readonly owners: OwnerReference[] | undefined;
  /** Another controller owns the claim: the policy does not apply to it. */
  readonly conflict: boolean;
}

/**
 * Returns the owners that a claim needs under the retention policy: the set for `whenDeleted: Delete`, or the
 * scaled-down pod for `whenScaled: Delete`. The garbage collector does the deletion. A claim owned by an earlier set or
 * pod of the same name is left unchanged.
 */
export function desiredClaimOwnership(
  claim: Readonly<PersistentVolumeClaim>,
  { set, pod, scaledDown }: ClaimOwners,
): ClaimOwnership {
  const references = claim.metadata?.ownerReferences ?? [];
  const named = {
    set: references.filter((each) => refersTo(each, statefulSets, set)),
    pod: references.filter((each) => refersTo(each, pods, pod)),
  };
  const { whenDeleted, whenScaled } = retentionPolicyOf(set);
  const isStale = named.set.some((each) => each.uid !== set.metadata?.uid) || isStaleFor(claim, pod);
  const hasForeignController = references.some((each) =>
    each.controller === true && !named.set.includes(each) && !named.pod.includes(each)
  );
  const conflict = (whenDeleted || whenScaled) && (isStale || hasForeignController);
  if (isStale) return { owners: undefined, conflict };
  const others = references.filter((each) => !named.set.includes(each) && !named.pod.includes(each));
  const desiredReferences = conflict ? [] : [
    ...(whenScaled && scaledDown ? [controllerReference(pods, pod)] : []),
    ...(whenDeleted && !(whenScaled && scaledDown) ? [controllerReference(statefulSets, set)] : []),
  ];
  const ownReferences = [...named.set, ...named.pod];
  const same = ownReferences.length === desiredReferences.length &&
    desiredReferences.every(({ uid }) => ownReferences.some((each) => each.uid === uid && each.controller === true));
  return { owners: same ? undefined : [...others, ...desiredReferences], conflict };
}

/** Returns whether the claim is owned by an earlier pod of the same name, and so is about to be deleted. */
function isStaleFor(claim: Readonly<PersistentVolumeClaim>, pod: Readonly<Pod>): boolean {
  return (claim.metadata?.ownerReferences ?? []).some((each) =>
    refersTo(each, pods, pod) && each.uid !== pod.metadata?.uid
  );
}

/** Returns whether a new pod must wait for its predecessor's claim to be garbage-collected. */
export function isClaimAwaitingDeletion(
  set: Readonly<StatefulSet>,
  claim: Readonly<PersistentVolumeClaim>,
  name: string,
): boolean {
  return retentionPolicyOf(set).whenScaled && isStaleFor(claim, { metadata: { name } });
}

function refersTo(reference: OwnerReference, info: ResourceInfo, object: Readonly<Pod | StatefulSet>): boolean {
  return reference.apiVersion === apiVersionOf(info) && reference.kind === info.kind &&
    reference.name === object.metadata?.name;
}
