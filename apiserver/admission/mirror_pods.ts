import { referencedApiKind } from "../../api/api_references.ts";
import type { Pod } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { isMirrorPod, mirrorAnnotation } from "../../api/pods.ts";
import { nodes, pods } from "../../api/resources.ts";
import { type ApiError, forbidden, notFound } from "../../api/status.ts";

/**
 * Allows a kubelet to create only mirror pods that are bound to its node and reference no API objects.
 * @param owner the kubelet's Node, or null if it does not exist
 * @see admitPodCreate of kubernetes plugin/pkg/admission/noderestriction
 */
export function restrictMirrorPod(name: string, object: KubeObject, owner: Readonly<KubeObject> | null): void {
  const pod = object as Pod & KubeObject; // already decoded with the Pod schema
  const node = JSON.stringify(name);
  const deny = (why: string): ApiError => forbidden(pods, pod.metadata?.name ?? "", why);
  if (!isMirrorPod(pod)) {
    const annotation = JSON.stringify(mirrorAnnotation);
    throw deny(`pod does not have ${annotation} annotation, node ${node} can only create mirror pods`);
  }
  const messagePrefix = `node ${node} can only create pods with`;
  if (pod.spec?.nodeName !== name) throw deny(`${messagePrefix} spec.nodeName set to itself`);
  const [reference, ...others] = pod.metadata?.ownerReferences ?? [];
  if (others.length > 0) throw deny(`${messagePrefix} a single owner reference set to itself`);
  if (reference?.apiVersion !== "v1" || reference.kind !== "Node" || reference.name !== name) {
    throw deny(`${messagePrefix} an owner reference set to itself`);
  }
  if (reference.controller !== true) throw deny(`${messagePrefix} a controller owner reference set to itself`);
  if (reference.blockOwnerDeletion === true) {
    throw deny(`node ${node} must not set blockOwnerDeletion on an owner reference`);
  }
  if (owner === null) throw notFound(nodes, name);
  const uid = owner.metadata?.uid ?? "";
  if (reference.uid !== uid) throw deny(`node ${name} UID mismatch: expected ${reference.uid} got ${uid}`);
  const referencedResource = referencedApiKind(pod);
  if (referencedResource !== null) throw deny(`node ${node} can not create pods that reference ${referencedResource}`);
}

/** Rejects a mirror pod that references a service account, a Secret or a projected token. */
export function restrictMirrorAccount(object: KubeObject): void {
  const pod = object as Pod & KubeObject; // already decoded with the Pod schema
  const referred = referencedApiKind(pod);
  const why = referred === "serviceaccounts"
    ? "a mirror pod may not reference service accounts"
    : referred === "secrets"
    ? "a mirror pod may not reference secrets"
    : referred === "serviceaccounts (via projected volumes)"
    ? "a mirror pod may not use ServiceAccountToken volume projections"
    : null;
  if (why !== null) throw forbidden(pods, pod.metadata?.name ?? "", why);
}
