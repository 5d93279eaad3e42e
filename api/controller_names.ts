/**
 * The names that `--controllers` accepts. Names in one row are enabled or disabled together: kube-controller-manager's
 * names, their older aliases, and ours. Upstream controllers that are implemented as one here share a row.
 */
const rows: readonly string[] = [
  "bootstrap-signer-controller bootstrapsigner bootstrap-signer",
  "certificatesigningrequest-signing-controller certificatesigningrequest-approving-controller " +
  "certificatesigningrequest-cleaner-controller csrsigning csrapproving csrcleaner certificatesigningrequest",
  "clusterrole-aggregation-controller clusterrole-aggregation",
  "cronjob-controller cronjob",
  "daemonset-controller daemonset",
  "deployment-controller deployment",
  "device-taint-eviction-controller",
  "disruption-controller disruption stale-pod-disruption",
  "endpoints-controller endpoint endpoints",
  "endpointslice-controller endpointslice",
  "endpointslice-mirroring-controller endpointslicemirroring",
  "ephemeral-volume-controller ephemeral-volume",
  "garbage-collector-controller garbagecollector",
  "horizontal-pod-autoscaler-controller horizontalpodautoscaling horizontalpodautoscaler",
  "job-controller job",
  "kube-apiserver-serving-clustertrustbundle-publisher-controller clustertrustbundle-publisher",
  "legacy-serviceaccount-token-cleaner-controller legacy-serviceaccount-token-cleaner",
  "namespace-controller namespace",
  "node-ipam-controller nodeipam node-ipam",
  "node-lifecycle-controller taint-eviction-controller nodelifecycle",
  "persistentvolume-attach-detach-controller attachdetach volume-attacher",
  "persistentvolume-binder-controller persistentvolume-binder persistentvolume-reclaimer volume-provisioner " +
  "volume-deleter storage-capacity",
  "persistentvolume-expander-controller persistentvolume-expander volume-resizer volume-modifier",
  "persistentvolume-protection-controller pv-protection persistentvolume-protection",
  "persistentvolumeclaim-protection-controller pvc-protection persistentvolumeclaim-protection",
  "pod-garbage-collector-controller podgc",
  "podcertificaterequest-cleaner-controller podcertificaterequest",
  "replicaset-controller replicaset",
  "replicationcontroller-controller replicationcontroller",
  "resourceclaim-controller resource-claim-controller resourceclaim resourceclaim-template",
  "resourcequota-controller resourcequota",
  "service-cidr-controller service-cidr ipaddress-repair",
  "service-lb-controller service",
  "serviceaccount-controller root-ca-certificate-publisher-controller root-ca-cert-publisher serviceaccount",
  "serviceaccount-token-controller serviceaccount-token",
  "statefulset-controller statefulset",
  "storage-version-migrator-controller storage-version-migrator",
  "token-cleaner-controller tokencleaner token-cleaner",
  "ttl-after-finished-controller ttl-after-finished",
  "ttl-controller ttl",
  "volumeattributesclass-protection-controller volumeattributesclass-protection",
  // Not part of kube-controller-manager.
  "volume-snapshot-controller volume-snapshot volume-snapshotter volume-source-protection",
  "vpa-recommender",
  // Accepted without effect: the controller manager has no such controller here.
  "cloud-node-lifecycle-controller cloud-node-lifecycle",
  "node-route-controller route",
  "selinux-warning-controller",
  "storageversion-garbage-collector-controller storage-version-gc",
  "validatingadmissionpolicy-status-controller",
];

const rowOf: ReadonlyMap<string, string> = new Map(rows.flatMap((row) => row.split(" ").map((name) => [name, row])));

export const controllerNames: readonly string[] = [...rowOf.keys()];

/** Applies upstream's rule: the first `name` or `-name` that matches decides; otherwise `*` enables the controller. */
export function isControllerEnabled(name: string, selection: readonly string[] = ["*"]): boolean {
  const row = rowOf.get(name);
  const item = selection.find((each) => row !== undefined && rowOf.get(each.replace(/^-/, "")) === row);
  return item === undefined ? selection.includes("*") : !item.startsWith("-");
}
