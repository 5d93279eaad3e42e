/** Claims are bound to the volumes as the dump has them, so an update that changes what a volume offers is not modelled. */
import type { PersistentVolume } from "../../../api/gen/types.ts";
import { equalJson } from "../../../api/json_value.ts";
import { storageClassNameOf } from "../../../api/volume_binding.ts";
import { nameOf } from "../../objects/objects.ts";
import { type Remark, remarkOn } from "../remark.ts";
import type { ObjectUpdate } from "./updated_objects.ts";

export function changedVolumeRemarks(updates: readonly ObjectUpdate[]): Remark[] {
  const changed = updates.filter(({ object, before }) =>
    object.kind === "PersistentVolume" && changesUse(object, before)
  );
  return remarkOn("unknown", "volume-changes", changed.map(({ object }) => nameOf(object)))
    .map((each) => ({ ...each, doubtsRefusal: "of pods" }));
}

/** Returns whether an update may change which nodes reach a volume, or which claims can get it. */
function changesUse(next: Readonly<PersistentVolume>, present: Readonly<PersistentVolume>): boolean {
  // The API lets a volume gain a node affinity, and refuses any other change of it.
  if (present.spec?.nodeAffinity === undefined && next.spec?.nodeAffinity !== undefined) return true;
  // The UID shows that a claim has or had the volume, and no manifest removes it.
  if (present.spec?.claimRef?.uid !== undefined) return false;
  const offerOf = (volume: Readonly<PersistentVolume>) => {
    const { capacity, accessModes, claimRef } = volume.spec ?? {};
    const reservation = [claimRef?.namespace ?? "", claimRef?.name ?? ""];
    return [
      storageClassNameOf(volume) ?? "",
      capacity,
      accessModes?.toSorted(),
      reservation,
      volume.metadata?.labels ?? {},
    ];
  };
  return !equalJson(offerOf(next), offerOf(present));
}
