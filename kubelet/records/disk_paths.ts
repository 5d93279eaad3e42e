/** Where a kubelet records the disks that its pods use. The last two are in `disks/VOLUME/`. */
export const diskPaths = {
  disks: "disks",
  /** An empty file for each pod that uses the disk, named by its UID. */
  pods: "pods",
  /** The mount point of a crash-test volume. */
  mount: "mount",
} as const;
