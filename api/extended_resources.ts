/**
 * Relates ResourceClaims to the extended resources that their devices provide (KEP-5004), for quotas.
 * @see kubernetes pkg/quota/v1/evaluator/core/resource_claims.go
 */
import type { DeviceClass, Pod } from "./gen/types.ts";
import type { KubeObject } from "./meta.ts";
import { controllerOf } from "./pods.ts";
import type { Features } from "./versions/mod.ts";

/** Finds the objects on which the usage of one namespace's claims depends. */
export interface ClaimLookups {
  deviceClass(name: string): Readonly<DeviceClass> | undefined;
  pod(name: string): Readonly<Pod> | undefined;
  /** Returns at least the claims that have this owner. */
  claims(ownerUid: string): readonly Readonly<KubeObject>[];
}

export function claimsUseExtendedQuota(features: Features): boolean {
  return features.has("DRAExtendedResource") && features.has("claimsUseExtendedQuota");
}

/** Returns the implicit extended resource of a class, and the one that the class names, if any. */
export function extendedResourcesOf(className: string, lookups: ClaimLookups): string[] {
  const named = lookups.deviceClass(className)?.spec?.extendedResourceName;
  return [`deviceclass.resource.kubernetes.io/${className}`, ...named ? [named] : []];
}

function podReferenceOf({ metadata }: Readonly<KubeObject>) {
  if (metadata?.annotations?.["resource.kubernetes.io/extended-resource-claim"] !== "true") return undefined;
  const owner = controllerOf(metadata);
  return owner?.apiVersion === "v1" && owner.kind === "Pod" ? owner : undefined;
}

function creationOrder({ metadata }: Readonly<KubeObject>): string {
  return `${metadata?.creationTimestamp} ${metadata?.name}`;
}

/** Returns the pod whose extended resources the claim provides. Until a pod's status names a claim, its oldest does. */
export function podServedBy(claim: Readonly<KubeObject>, lookups: ClaimLookups): Readonly<Pod> | undefined {
  const owner = podReferenceOf(claim);
  if (owner === undefined) return undefined;
  const pod = lookups.pod(owner.name);
  if (pod?.metadata?.uid !== owner.uid) return undefined;
  const named = pod.status?.extendedResourceClaimStatus?.resourceClaimName;
  if (named !== undefined) return named === claim.metadata?.name ? pod : undefined;
  const hasOlder = lookups.claims(owner.uid)
    .some((other) => podReferenceOf(other)?.uid === owner.uid && creationOrder(other) < creationOrder(claim));
  return hasOlder ? undefined : pod;
}
