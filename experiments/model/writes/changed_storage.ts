/** Doubts the updates of volumes and classes that change what claims can get, because those are not modelled. */
import type { PersistentVolume, PersistentVolumeClaim } from "../../../api/gen/types.ts";
import { equalJson, getPath } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { requestedSize, storageClassNameOf } from "../../../api/volume_binding.ts";
import { claimsOf, nameOf, ofKind } from "../../objects/objects.ts";
import { type Remark, remarkOn } from "../remark.ts";
import { isDefaultClass } from "../volumes.ts";
import type { ObjectUpdate } from "./updated_objects.ts";

type Claim = Pick<PersistentVolumeClaim, "spec">;

export function changedStorageRemarks(
  updates: readonly ObjectUpdate[],
  given: readonly KubeObject[],
  cluster: readonly KubeObject[],
): Remark[] {
  const volumes = updates.filter(({ object }) => object.kind === "PersistentVolume");
  const classes = updates.filter(({ object }) => object.kind === "StorageClass");
  if (volumes.length + classes.length === 0) return [];
  const claims = ofKind<PersistentVolumeClaim>(cluster, "PersistentVolumeClaim");
  const bound = new Set(claims.filter(({ status }) => status?.phase === "Bound").map(nameOf));
  const unbound: Claim[] = [...claims, ...given].filter((each) => !bound.has(nameOf(each))).flatMap(claimsOf);
  const selectedLabels = new Set(unbound.flatMap(({ spec }) => [
    ...Object.keys(spec?.selector?.matchLabels ?? {}),
    ...spec?.selector?.matchExpressions?.map(({ key }) => key) ?? [],
  ]));

  function changesUse({ object, before, written = object }: ObjectUpdate): boolean {
    const next: PersistentVolume = object;
    const present: PersistentVolume = before;
    // The API lets a volume gain a node affinity, and refuses any other change of it.
    if (present.spec?.nodeAffinity === undefined && next.spec?.nodeAffinity !== undefined) return true;
    // The UID shows that the volume is bound or released.
    if (present.spec?.claimRef?.uid !== undefined) return changesClaim(written, present);
    const offerOf = (volume: PersistentVolume) => {
      const { capacity, accessModes, claimRef, volumeAttributesClassName } = volume.spec ?? {};
      const labels = [...selectedLabels].map((key) => volume.metadata?.labels?.[key]);
      const names = [
        storageClassNameOf(volume),
        volumeAttributesClassName,
        claimRef?.namespace,
        claimRef?.name,
        ...labels,
      ];
      return [capacity, accessModes?.toSorted(), names.map((name) => name ?? "")];
    };
    return unbound.length > 0 && !equalJson(offerOf(next), offerOf(present));
  }

  // The result depends on the order of the manifests, and on whether a field that they leave out came from a patch.
  const changedClasses = (read: (storageClass: KubeObject) => unknown) =>
    classes.filter(({ object, before }) => !equalJson(read(object), read(before)));
  const expanding = growingClaimsOf(given, cluster).length === 0
    ? []
    : changedClasses((each) => getPath(each, "allowVolumeExpansion") ?? false);
  const changed = [
    ...volumes.filter(changesUse),
    ...unbound.length === 0
      ? []
      : changedClasses((each) => [isDefaultClass(each), getPath(each, "allowedTopologies") ?? []]),
    ...expanding,
  ];
  return remarkOn("unknown", "storage-changes", new Set(changed.map(({ object }) => nameOf(object))))
    .map((each) => ({ ...each, doubtsRefusal: expanding.length > 0 || "of pods" }));
}

/** Returns the names of the manifests' claims that ask for more than they do in the cluster. */
export function growingClaimsOf(given: readonly KubeObject[], cluster: readonly KubeObject[]): string[] {
  const claimsIn = (objects: readonly KubeObject[]) => ofKind<PersistentVolumeClaim>(objects, "PersistentVolumeClaim");
  const sizes = new Map(claimsIn(cluster).map((each) => [nameOf(each), requestedSize(each)]));
  return claimsIn(given).filter((each) => requestedSize(each) > (sizes.get(nameOf(each)) ?? Infinity)).map(nameOf);
}

/** A manifest that leaves out the reference to the claim is taken to keep it. */
function changesClaim(manifest: KubeObject, present: PersistentVolume): boolean {
  const stated = getPath(manifest, "spec", "claimRef");
  const differs = (field: string) =>
    getPath(stated, field) !== undefined && getPath(stated, field) !== getPath(present.spec?.claimRef, field);
  return stated === null || ["namespace", "name", "uid"].some(differs);
}
