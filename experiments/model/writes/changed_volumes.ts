/** Claims are bound to the volumes as the dump has them, so an update that changes what a volume offers is not modelled. */
import type { PersistentVolume, PersistentVolumeClaim } from "../../../api/gen/types.ts";
import { equalJson, getPath } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { storageClassNameOf } from "../../../api/volume_binding.ts";
import { claimsOf, nameOf, ofKind } from "../../objects/objects.ts";
import { type Remark, remarkOn } from "../remark.ts";
import type { ObjectUpdate } from "./updated_objects.ts";

type Claim = Pick<PersistentVolumeClaim, "spec">;

export function changedVolumeRemarks(
  updates: readonly ObjectUpdate[],
  given: readonly KubeObject[],
  cluster: readonly KubeObject[],
): Remark[] {
  const volumes = updates.filter(({ object }) => object.kind === "PersistentVolume");
  if (volumes.length === 0) return [];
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

  return remarkOn("unknown", "volume-changes", volumes.filter(changesUse).map(({ object }) => nameOf(object)))
    .map((each) => ({ ...each, doubtsRefusal: "of pods" }));
}

/** A manifest that leaves out the reference to the claim is taken to keep it. */
function changesClaim(manifest: KubeObject, present: PersistentVolume): boolean {
  const stated = getPath(manifest, "spec", "claimRef");
  const differs = (field: string) =>
    getPath(stated, field) !== undefined && getPath(stated, field) !== getPath(present.spec?.claimRef, field);
  return stated === null || ["namespace", "name", "uid"].some(differs);
}
