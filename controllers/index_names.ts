/** Index names. Every informer has `owner` and `namespace`. */
export const index = {
  owner: "owner",
  namespace: "namespace",
  controller: "controller",
  /** The namespace of an object that has no controller. */
  orphan: "orphan",
  node: "node",
  /** `namespace/name` of the Service that a slice belongs to. */
  service: "service",
  /** `namespace/name` of the claims that a pod needs. */
  claim: "claim",
  /** `namespace/name` of the claim that a volume is reserved for. */
  claimed: "claimed",
  /** The storage class of an unclaimed volume. */
  freeClass: "freeClass",
  /** Storage class of a claim that has no volume yet. */
  pendingClass: "pendingClass",
  namedVolume: "namedVolume",
  clusterAddress: "clusterAddress",
  ingressAddress: "ingressAddress",
  /** The `loadBalancerIP` of a Service that is waiting for an address, or "" if it accepts any. */
  awaitedAddress: "awaitedAddress",
  /** `namespace/name` of the ResourceClaims and templates that a pod names. */
  devices: "devices",
  /** Uids of a ResourceClaim's pods. */
  user: "user",
  /** `driver/pool` of a ResourceSlice, and of a ResourceClaim's devices. */
  pool: "pool",
} as const;
