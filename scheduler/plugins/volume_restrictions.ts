import type { PodInfo } from "../core/node_info.ts";
import { type ClusterFilter, noReasons, type Plugin } from "../core/plugin.ts";
import { rejections } from "../core/reasons.ts";
import { inlineDisksOf } from "../core/volumes.ts";

const diskConflictReason = [rejections.diskConflict];
const claimInUseReason = [
  rejections.claimInUse,
];

function disks({ pod }: PodInfo) {
  return pod.spec?.volumes?.flatMap(inlineDisksOf) ?? [];
}

function disksConflict(a: PodInfo, b: PodInfo): boolean {
  return disks(b).some((one) => disks(a).some(({ id, readOnly }) => id === one.id && !(readOnly && one.readOnly)));
}

function filterWith(inUseReason: readonly string[]): ClusterFilter {
  return {
    prepare(pod, { topologyCounts }) {
      const exclusive = pod.volumes?.exclusive ?? [];
      const hasDisks = disks(pod).length > 0;
      if (exclusive.length === 0 && !hasDisks) return null;
      return ({ pods }) => {
        if (hasDisks && pods.values().some((other) => disksConflict(pod, other))) return diskConflictReason;
        return exclusive.some((claim) => topologyCounts.isInUse(claim)) ? inUseReason : noReasons;
      };
    },
    preemptible: () => true,
  };
}

/**
 * Enforces that only one pod in the cluster uses a ReadWriteOncePod claim (KEP-2485), and that pods on a node share an
 * inline disk only if all mount it read-only.
 */
export const volumeRestrictions = {
  name: "VolumeRestrictions",
  filter: filterWith(claimInUseReason),
  hint(pod, event) {
    if (event.kind === "AssignedPodDelete") {
      return disksConflict(pod, event.pod) || event.pod.claims.some((claim) => pod.claims.includes(claim));
    }
    return event.kind === "StorageChange" || event.kind === "NodeDelete" || event.kind === "NodeAdd";
  },
} satisfies Plugin;

/** VolumeRestrictions with the message of earlier releases. */
export const earlierVolumeRestrictions: Plugin = {
  ...volumeRestrictions,
  filter: filterWith([rejections.claimInUseOnNode]),
};
