/**
 * The reasons that the built-in plugins give for rejecting a pod, in upstream's words. A pod's condition has only these
 * words, so code that tells the reasons apart must take them from here.
 */
export const rejections = {
  tooManyPods: "Too many pods",
  /** The name of a resource follows. */
  insufficient: "Insufficient",
  nodeName: "node(s) didn't match the requested node name",
  unschedulable: "node(s) were unschedulable",
  /** The taint or `(s)` follows, depending on the version of Kubernetes. */
  taint: "node(s) had untolerated taint",
  nodeAffinity: "node(s) didn't match Pod's node affinity/selector",
  enforcedNodeAffinity: "node(s) didn't match scheduler-enforced node affinity",
  /** No node name satisfies any term's `matchFields`, so the pod can run nowhere. */
  nodeAffinityConflict: "pod affinity terms conflict",
  /** The names of the plugins follow. */
  preFilter: "node(s) didn't satisfy plugin(s)",
  ports: "node(s) didn't have free ports for the requested pod ports",
  podAffinity: "node(s) didn't match pod affinity rules",
  podAntiAffinity: "node(s) didn't match pod anti-affinity rules",
  existingAntiAffinity: "node(s) didn't satisfy existing pods anti-affinity rules",
  spread: "node(s) didn't match pod topology spread constraints",
  volumeCount: "node(s) exceed max volume count",
  volumeZone: "node(s) had no available volume zone",
  volumeAffinity: "node(s) didn't match PersistentVolume's node affinity",
  noVolume: "node(s) didn't find available persistent volumes to bind",
  storageCapacity: "node(s) did not have enough free storage",
  diskConflict: "node(s) had no available disk",
  claimInUse:
    "node(s) unavailable due to PersistentVolumeClaim with ReadWriteOncePod access mode already in-use by another pod",
  claimInUseOnNode: "node has pod using PersistentVolumeClaim with the same name and ReadWriteOncePod access mode",
  unboundClaims: "pod has unbound immediate PersistentVolumeClaims",
  /** The two reasons about an ephemeral volume are parts of sentences that name its claim. */
  ephemeralClaimAwaited: "waiting for ephemeral volume controller to create the persistentvolumeclaim",
  ephemeralClaimOfOther: "(pod is not owner)",
  devices: "cannot allocate all claims",
} as const;

/** These reasons name the claim that keeps a pod from every node. */
export const claimRejections = {
  missing: (name: string) => `persistentvolumeclaim "${name}" not found`,
  deleted: (name: string) => `persistentvolumeclaim "${name}" is being deleted`,
  lost: (name: string) => `persistentvolumeclaim "${name}" bound to non-existent persistentvolume`,
} as const;
