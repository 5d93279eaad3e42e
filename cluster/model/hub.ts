/**
 * A hub runs only the controllers that maintain the API itself. Its workloads, Services and PVCs are templates, and get
 * no pods, endpoints or volumes.
 */
export const hubControllers: readonly string[] = [
  "namespace",
  "garbagecollector",
  "serviceaccount",
  "serviceaccount-token",
  "legacy-serviceaccount-token-cleaner",
  "clusterrole-aggregation",
  "certificatesigningrequest",
  "ttl-after-finished",
  // Admission rejects objects under a quota whose usage has not been computed.
  "resourcequota",
  "service-cidr",
  // This allocates the load balancer address that fronts all members.
  "service-lb-controller",
  // Admission gives these kinds a finalizer, which only their controllers remove.
  "pvc-protection",
  "pv-protection",
  "volumeattributesclass-protection",
];
