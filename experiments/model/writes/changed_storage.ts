/** Doubts the updates of storage that change what claims can get or which quotas count them, because those are not modelled. */
import type { PersistentVolume, PersistentVolumeClaim, ResourceQuota } from "../../../api/gen/types.ts";
import { equalJson, getPath } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { matchesQuotaScopes } from "../../../api/quota.ts";
import { persistentVolumeClaims } from "../../../api/resources.ts";
import { isDefaultClass, requestedSize, storageClassNameOf } from "../../../api/volume_binding.ts";
import { keyOf } from "../../../client/cache.ts";
import { volumeZoneLabels } from "../../../scheduler/plugins/volume_zone.ts";
import { claimsOf, nameOf, namespaceOf, ofKind } from "../../objects/objects.ts";
import { type Remark, remarkOn } from "../remark.ts";
import type { ObjectUpdate } from "./updated_objects.ts";

type Claim = Pick<PersistentVolumeClaim, "metadata" | "spec">;

export function changedStorageRemarks(
  updates: readonly ObjectUpdate[],
  given: readonly KubeObject[],
  cluster: readonly KubeObject[],
): Remark[] {
  const volumes = updates.filter(({ object }) => object.kind === "PersistentVolume");
  const classes = updates.filter(({ object }) => object.kind === "StorageClass");
  const lateDefaults = lateDefaultClassesOf(given, cluster);
  if (volumes.length + classes.length + lateDefaults.length === 0) return [];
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
    // The scheduler also keeps a volume's pods in the zone and the region that its labels name.
    if (volumeZoneLabels.some((key) => next.metadata?.labels?.[key] !== present.metadata?.labels?.[key])) return true;
    // The access modes decide whether several nodes may attach the volume.
    if (!equalJson(next.spec?.accessModes?.toSorted(), present.spec?.accessModes?.toSorted())) return true;
    // The UID shows that the volume is bound or released.
    if (present.spec?.claimRef?.uid !== undefined) return changesClaim(written, present);
    const offerOf = (volume: PersistentVolume) => {
      const { capacity, claimRef, volumeAttributesClassName } = volume.spec ?? {};
      const labels = [...selectedLabels].map((key) => volume.metadata?.labels?.[key]);
      const names = [
        storageClassNameOf(volume),
        volumeAttributesClassName,
        claimRef?.namespace,
        claimRef?.name,
        ...labels,
      ];
      return [capacity, names.map((name) => name ?? "")];
    };
    return unbound.length > 0 && !equalJson(offerOf(next), offerOf(present));
  }

  // The result depends on the order of the manifests, and on whether a field that they leave out came from a patch.
  const changedClasses = (read: (storageClass: KubeObject) => unknown) =>
    classes.filter(({ object, before }) => !equalJson(read(object), read(before)));
  const expanding = growingClaimsOf(given, cluster).length === 0
    ? []
    : changedClasses((each) => getPath(each, "allowVolumeExpansion") ?? false);
  const wanted = new Set(unbound.map(storageClassNameOf));
  const changed = [
    ...volumes.filter(changesUse),
    ...wanted.has(undefined) ? changedClasses(isDefaultClass) : [],
    ...changedClasses((each) => getPath(each, "allowedTopologies") ?? []).filter(({ object }) =>
      wanted.has(undefined) || wanted.has(keyOf(object))
    ),
    ...expanding,
  ];
  return remarkOn(
    "unknown",
    "storage-changes",
    new Set([...changed.map(({ object }) => object), ...lateDefaults].map(nameOf)),
  )
    .map((each) => ({ ...each, doubtsRefusal: expanding.length > 0 || "of pods" }));
}

/** The model charges an updated claim only for its growth, whereas a quota whose scope it enters charges all of it. */
export function enteredQuotaRemarks(updates: readonly ObjectUpdate[], objects: readonly KubeObject[]): Remark[] {
  const quotas = Map.groupBy(ofKind<ResourceQuota>(objects, "ResourceQuota"), namespaceOf);
  const entering = updates.filter(({ object, before }) =>
    object.kind === "PersistentVolumeClaim" &&
    quotas.get(namespaceOf(object))?.some((quota) =>
      matchesQuotaScopes(quota, persistentVolumeClaims, object) &&
      !matchesQuotaScopes(quota, persistentVolumeClaims, before)
    )
  );
  return remarkOn("unknown", "claim-enters-quota", entering.map(({ object }) => nameOf(object)));
}

/** Returns the new default classes that come after a new claim without a class, which admission gives the old default. */
function lateDefaultClassesOf(given: readonly KubeObject[], cluster: readonly KubeObject[]): KubeObject[] {
  const defaults = ofKind(given, "StorageClass").filter(isDefaultClass);
  if (defaults.length === 0 || !ofKind(cluster, "StorageClass").some(isDefaultClass)) return [];
  const present = new Set(cluster.map(nameOf));
  const first = given.findIndex((each) =>
    claimsOf(each).some((claim) => storageClassNameOf(claim) === undefined) &&
    !(each.kind === "PersistentVolumeClaim" && present.has(nameOf(each)))
  );
  return first === -1 ? [] : defaults.filter((each) => !present.has(nameOf(each)) && given.indexOf(each) > first);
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
