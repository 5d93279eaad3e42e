import type { PersistentVolume } from "../../api/gen/types.ts";
import { storageClassNameOf } from "../../api/volume_binding.ts";
import { noReasons, type Plugin } from "../core/plugin.ts";
import { rejections } from "../core/reasons.ts";
import type { VolumeSources } from "../core/volumes.ts";

const limitReason = [rejections.volumeCount];

interface Attachable {
  readonly driver: string;
  readonly volumeHandle: string;
}

function attachablesOfVolume(volume: Readonly<PersistentVolume> | undefined): Attachable[] {
  return volume?.spec?.csi === undefined ? [] : [volume.spec.csi];
}

/** Returns a claim's CSI volume. An unbound claim counts as a future volume of its class's driver. */
function attachablesOfClaim(key: string, { claims, volumes, classes }: VolumeSources): Attachable[] {
  const claim = claims.get(key);
  if (claim === undefined) return [];
  const volume = volumes.get(claim.spec?.volumeName ?? "");
  if (volume !== undefined) return attachablesOfVolume(volume);
  const driver = classes.get(storageClassNameOf(claim) ?? "")?.provisioner;
  return driver === undefined ? [] : [{ driver, volumeHandle: `for ${key}` }];
}

/** Enforces the per-driver volume limits in each node's CSINode. A volume shared by several pods counts once. */
export const nodeVolumeLimits = {
  name: "NodeVolumeLimits",
  filter: {
    prepare({ claims }, { listers: { storage } }) {
      if (claims.length === 0) return null;
      const requestedVolumes = claims.flatMap((key) => attachablesOfClaim(key, storage));
      return ({ name, pods }) => {
        for (const { name: driver, allocatable } of storage.csiNodes.get(name)?.spec?.drivers ?? []) {
          if (allocatable?.count === undefined) continue;
          const handles = (all: readonly Attachable[]) =>
            new Set(all.filter((each) => each.driver === driver).map(({ volumeHandle }) => volumeHandle));
          const used = handles(
            [...pods.values()].flatMap((pod) => pod.claims).flatMap((key) => attachablesOfClaim(key, storage)),
          );
          if (handles(requestedVolumes).isSubsetOf(used)) continue;
          const attached = storage.attachments.byIndex("node", name)
            .flatMap(({ spec }) => attachablesOfVolume(storage.volumes.get(spec.source?.persistentVolumeName ?? "")));
          if (used.union(handles([...requestedVolumes, ...attached])).size > allocatable.count) return limitReason;
        }
        return noReasons;
      };
    },
    sameWords: true,
    preemptible: () => true,
  },
  hint: (_pod, event) =>
    event.kind === "AssignedPodDelete"
      ? event.pod.claims.length > 0
      : event.kind === "StorageChange" || event.kind === "NodeAdd",
} satisfies Plugin;
