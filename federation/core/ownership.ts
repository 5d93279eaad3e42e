/** Distinguishes this hub's objects in a member from those of the member's users, other programs and other hubs. */
import { isBeingDeleted, type KubeObject } from "../../api/meta.ts";
import { controllerOf } from "../../api/pods.ts";
import type { Template } from "../types.ts";
import {
  hubLabel,
  importManagedByValue,
  keptForAnnotation,
  kindKey,
  managedByLabel,
  managedLabel,
  templateUidAnnotation,
} from "./names.ts";

/** Names the Lease that marks a member as managed by this hub. `leave` deletes it. */
export function hubLease(hubId: string): { readonly namespace: string; readonly name: string } {
  return { namespace: "kube-system", name: `sauropod-hub-${hubId}` };
}

export function hubIdOf({ metadata }: Readonly<KubeObject>): string | undefined {
  return metadata?.labels?.[hubLabel];
}

/** Requires both the label and the annotation, since controllers copy one or the other to objects they create. */
export function isPropagatedCopy({ metadata }: Readonly<KubeObject>): boolean {
  return metadata?.labels?.[managedLabel] === "true" && metadata.annotations?.[templateUidAnnotation] !== undefined;
}

/** Returns whether this hub kept the object because another one needs it. A new template of that name adopts it. */
export function wasDeletionSkipped(object: Readonly<KubeObject>, hubId: string): boolean {
  return isPropagatedCopy(object) && hubIdOf(object) === hubId &&
    object.metadata?.annotations?.[keptForAnnotation] !== undefined;
}

/** Returns whether the object was created from the manifest's template. Removing its managed label releases it. */
export function isCopyOf(object: Readonly<KubeObject>, manifest: Readonly<KubeObject>): boolean {
  const [origin, wanted] = [object, manifest].map(({ metadata }) => metadata?.annotations?.[templateUidAnnotation]);
  return isPropagatedCopy(object) && origin === wanted;
}

/** Describes who else manages an object that the manifest would overwrite. Hubs that set their ID label are ignored. */
export function otherManagerOf(object: Readonly<KubeObject>, manifest: Readonly<KubeObject>): string | undefined {
  const controller = controllerOf(object.metadata);
  if (controller !== undefined) return `the ${controller.kind} ${controller.name}`;
  const managedBy = object.metadata?.labels?.[managedByLabel];
  if (managedBy !== undefined && managedBy !== manifest.metadata?.labels?.[managedByLabel]) {
    return `${managedBy}, as its label ${managedByLabel} says`;
  }
  return isPropagatedCopy(object) && hubIdOf(object) === undefined
    ? `another hub, as its label ${managedLabel} says`
    : undefined;
}

/**
 * Returns whether the object blocks its namespace's deletion.
 * @param namespacedKinds by `kindKey`. An owner of such a kind is in the same namespace and is checked instead.
 */
export function blocksNamespaceDeletion(
  object: Readonly<Template>,
  hubId: string,
  namespacedKinds: ReadonlySet<string>,
): boolean {
  const { name, labels = {}, ownerReferences = [] } = object.metadata ?? {};
  if (isBeingDeleted(object)) return false;
  if (isPropagatedCopy(object)) return true;
  if (ownerReferences.length > 0) return !ownerReferences.every((owner) => namespacedKinds.has(kindKey(owner)));
  // Imported Services are derived from other members, so deleting them loses no data.
  if (hubIdOf(object) === hubId && labels[managedByLabel] === importManagedByValue) return false;
  switch (kindKey(object)) {
    case "/ServiceAccount":
      return name !== "default";
    case "/ConfigMap":
      return name !== "kube-root-ca.crt";
    case "/Endpoints":
      return labels[managedLabel] === undefined && labels["endpoints.kubernetes.io/managed-by"] === undefined;
    default:
      return true;
  }
}
