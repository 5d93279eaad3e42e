import { passes, type Plugin } from "../core/plugin.ts";

const inUse = [
  "node(s) unavailable due to PersistentVolumeClaim with ReadWriteOncePod access mode already in-use by another pod",
];

/** A claim of mode ReadWriteOncePod serves one pod of the whole cluster. @see KEP-2485 */
export const volumeRestrictions = {
  name: "VolumeRestrictions",
  filter: {
    prepare({ volumes }, { census }) {
      if (volumes === null || volumes.exclusive.length === 0) return null;
      return () => volumes.exclusive.some((claim) => census.isInUse(claim)) ? inUse : passes;
    },
    sameWords: true,
    preemptible: () => true,
  },
  hint(pod, event) {
    if (event.kind === "AssignedPodDelete") return event.pod.claims.some((claim) => pod.claims.includes(claim));
    return event.kind === "StorageChange" || event.kind === "NodeDelete";
  },
} satisfies Plugin;
