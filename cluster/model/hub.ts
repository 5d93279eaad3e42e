/** A federation's hub runs what keeps the API itself in order. Workloads get no pods, Services no endpoints and claims no volumes: they are templates. */
export const hubControllers: readonly string[] = [
  "namespace",
  "garbagecollector",
  "serviceaccount",
  "serviceaccount-token",
  "legacy-serviceaccount-token-cleaner",
  "clusterrole-aggregation",
  "certificatesigningrequest",
  "ttl-after-finished",
  // Admission refuses objects under a quota that nobody has counted.
  "resourcequota",
  "service-cidr",
  // It allots the one address that leads to all members.
  "service-lb-controller",
  // Admission gives these kinds a finalizer, which only their controllers remove.
  "pvc-protection",
  "pv-protection",
  "volumeattributesclass-protection",
];
