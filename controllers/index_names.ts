/** Index names. Every informer has `owner` and `namespace`. */
export const index = {
  /** Uids of the owners. */
  owner: "owner",
  namespace: "namespace",
  /** Uid of the controlling owner. */
  controller: "controller",
  /** The namespace of what nothing controls. */
  orphan: "orphan",
  /** Name of the node that a pod is bound to. */
  node: "node",
  /** `namespace/name` of the Service that a slice belongs to. */
  service: "service",
  /** `namespace/name` of the claims that a pod needs. */
  claim: "claim",
  /** `namespace/name` of the claim that a volume is kept for. */
  claimed: "claimed",
  /** Storage class of a volume that is nobody's. */
  freeClass: "freeClass",
  /** Storage class of a claim that has no volume yet. */
  pendingClass: "pendingClass",
  /** The volume that a claim names. */
  namedVolume: "namedVolume",
  /** Cluster addresses of a Service. */
  clusterAddress: "clusterAddress",
  /** Addresses of a Service's load balancer. */
  ingressAddress: "ingressAddress",
  /** The `loadBalancerIP` of a Service that waits for an address; "" where any will do. */
  awaitedAddress: "awaitedAddress",
  /** `namespace/name` of the ResourceClaims and templates that a pod names. */
  devices: "devices",
  /** Uids of a ResourceClaim's pods. */
  user: "user",
  /** `driver/pool` of a ResourceSlice, and of a ResourceClaim's devices. */
  pool: "pool",
} as const;
