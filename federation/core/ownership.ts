/** Tells the hub's objects in a member from those of the member's users, of other programs and of other hubs. */
import { isDeleted, type KubeObject } from "../../api/meta.ts";
import { controllerOf } from "../../api/pods.ts";
import type { Template } from "../types.ts";
import {
  hubLabel,
  importManager,
  keptAnnotation,
  kindKey,
  managedByLabel,
  managedLabel,
  templateUidAnnotation,
} from "./names.ts";

/** The Lease in a member's `kube-system` that says that a hub manages objects there. `leave` deletes it. */
export function hubLease(hubId: string): { readonly namespace: string; readonly name: string } {
  return { namespace: "kube-system", name: `sauropod-hub-${hubId}` };
}

export function hubOf({ metadata }: Readonly<KubeObject>): string | undefined {
  return metadata?.labels?.[hubLabel];
}

/** Controllers copy the label or the annotation to what they create, but never both. */
export function isPropagatedCopy({ metadata }: Readonly<KubeObject>): boolean {
  return metadata?.labels?.[managedLabel] === "true" && metadata.annotations?.[templateUidAnnotation] !== undefined;
}

/** Whether the hub has spared the object for the sake of another. A new template of its name takes it over. */
export function isKept(object: Readonly<KubeObject>, hubId: string): boolean {
  return isPropagatedCopy(object) && hubOf(object) === hubId &&
    object.metadata?.annotations?.[keptAnnotation] !== undefined;
}

/** Whether an object was made from the manifest's template. Removing its label makes it the member's own. */
export function isCopyOf(object: Readonly<KubeObject>, manifest: Readonly<KubeObject>): boolean {
  const [origin, wanted] = [object, manifest].map(({ metadata }) => metadata?.annotations?.[templateUidAnnotation]);
  return isPropagatedCopy(object) && origin === wanted;
}

/** Names the program that manages an object which the manifest would overwrite. Hubs that mark their objects are left out. */
export function otherManagerOf(object: Readonly<KubeObject>, manifest: Readonly<KubeObject>): string | undefined {
  const controller = controllerOf(object.metadata);
  if (controller !== undefined) return `the ${controller.kind} ${controller.name}`;
  const program = object.metadata?.labels?.[managedByLabel];
  if (program !== undefined && program !== manifest.metadata?.labels?.[managedByLabel]) {
    return `${program}, as its label ${managedByLabel} says`;
  }
  return isPropagatedCopy(object) && hubOf(object) === undefined
    ? `another hub, as its label ${managedLabel} says`
    : undefined;
}

/**
 * Whether deleting its namespace would lose an object that somebody wants.
 * @param namespacedKinds by `kindKey`. An owner of such a kind is in the same namespace, and is judged instead.
 */
export function holdsNamespace(
  object: Readonly<Template>,
  hubId: string,
  namespacedKinds: ReadonlySet<string>,
): boolean {
  const { name, labels = {}, ownerReferences = [] } = object.metadata ?? {};
  if (isDeleted(object)) return false;
  if (isPropagatedCopy(object)) return true;
  if (ownerReferences.length > 0) return !ownerReferences.every((owner) => namespacedKinds.has(kindKey(owner)));
  // Imports of Services follow from other members, and are not data.
  if (hubOf(object) === hubId && labels[managedByLabel] === importManager) return false;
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
