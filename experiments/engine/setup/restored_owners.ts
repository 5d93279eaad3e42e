/**
 * Keeps a restored object from being adopted by the wrong controller. It is created before its owner, with a reference
 * to the UID that the owner will get. Controllers compare only that UID, and the garbage collector ignores the
 * reference while it names a group that is not served.
 */
import type { Deployment, LabelSelector, OwnerReference, ReplicationController } from "../../../api/gen/types.ts";
import { matchesLabelSelector } from "../../../api/labels.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { must } from "../../../base/assert.ts";
import { controllerReference } from "../../../controllers/core/claim.ts";
import { labelKeysOf } from "../../../controllers/informers.ts";
import { restoredOwnerOf, standInOwnerVersion } from "../../input/completion/restored_pods.ts";
import { infoOfObject, nameOf, namespaceOf } from "../../objects/objects.ts";
import type { Subject } from "../subjects/subject.ts";

const adoptedKinds: ReadonlyMap<string | undefined, readonly string[]> = new Map([
  ["Deployment", ["ReplicaSet"]],
  ["ReplicaSet", ["Pod"]],
  ["ReplicationController", ["Pod"]],
  ["StatefulSet", ["Pod", "ControllerRevision"]],
  ["DaemonSet", ["Pod", "ControllerRevision"]],
]);

/** Returns the reference to its owner for each object that another controller selects. */
export function contestedReferences(
  objects: readonly KubeObject[],
  { simulation }: Subject,
): Map<KubeObject, OwnerReference> {
  const controllers = objects.filter(({ kind }) => adoptedKinds.has(kind));
  const byName = new Map(controllers.map((each) => [nameOf(each), each]));
  const index = new Map<string, KubeObject[]>();
  for (const child of objects.filter((each) => restoredOwnerOf(each) !== undefined)) {
    for (const key of indexKeysOf(child, child.metadata?.labels)) index.getOrInsert(key, []).push(child);
  }

  function referenceTo(name: string): OwnerReference {
    const owner = byName.get(name);
    if (owner === undefined) {
      return { apiVersion: standInOwnerVersion, kind: "Owner", name, uid: name, controller: true };
    }
    const info = must(infoOfObject(owner), "a built-in kind");
    const reference = controllerReference(info, owner);
    const uid = must(simulation, "only a simulation restores a dump").firstUidOf(
      info,
      namespaceOf(owner),
      reference.name,
    );
    return { ...reference, uid };
  }

  const references = new Map<KubeObject, OwnerReference>();
  for (const controller of controllers) {
    const selector = selectorOf(controller);
    const buckets = indexKeysOf(controller, selector?.matchLabels).map((key) => index.get(key) ?? []);
    for (const child of buckets.sort((a, b) => a.length - b.length)[0] ?? []) {
      if (references.has(child) || !adoptedKinds.get(controller.kind)?.includes(child.kind ?? "")) continue;
      const owner = restoredOwnerOf(child) ?? "";
      if (byName.get(owner) === controller || !matchesLabelSelector(selector, child.metadata?.labels)) continue;
      references.set(child, referenceTo(owner));
    }
  }
  return references;
}

/** Returns the object as it is created before its owner. */
export function withEarlyReference(object: KubeObject, reference: OwnerReference | undefined): KubeObject {
  if (reference === undefined) return object;
  const ownerReferences = [{ ...reference, apiVersion: standInOwnerVersion, blockOwnerDeletion: false }];
  return { ...object, metadata: { ...object.metadata, ownerReferences } };
}

function indexKeysOf(object: KubeObject, labels: Record<string, string> | undefined): string[] {
  return [namespaceOf(object), ...labelKeysOf(namespaceOf(object), labels)];
}

/** The casts are safe, because all other controllers have the selector that a Deployment has. */
function selectorOf(controller: KubeObject): LabelSelector | undefined {
  if (controller.kind !== "ReplicationController") return (controller as Deployment).spec?.selector;
  return { matchLabels: (controller as ReplicationController).spec?.selector ?? {} };
}
