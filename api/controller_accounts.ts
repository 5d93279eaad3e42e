/**
 * The ServiceAccounts in kube-system that Kubernetes's controllers use with `--use-service-account-credentials`. Each
 * lists our controllers that do its work, and the sources of their Events. `NAME/RESOURCE` stands for a controller's
 * writes of one resource, where Kubernetes has a separate controller for those.
 * @see kubernetes cmd/kube-controller-manager/app
 */
const writersByAccount: Readonly<Record<string, readonly string[]>> = {
  "attachdetach-controller": ["attachdetach", "attachdetach-controller"],
  "bootstrap-signer": ["bootstrap-signer"],
  "certificate-controller": ["certificatesigningrequest"],
  "clusterrole-aggregation-controller": ["clusterrole-aggregation"],
  "cronjob-controller": ["cronjob", "cronjob-controller"],
  "daemon-set-controller": ["daemonset", "daemonset-controller"],
  "deployment-controller": ["deployment", "deployment-controller"],
  "device-taint-eviction-controller": ["device-taint-eviction-controller", "resourceclaim/pods"],
  "disruption-controller": ["disruption", "stale-pod-disruption", "controllermanager"],
  "endpoint-controller": ["endpoints", "endpoint-controller"],
  "endpointslice-controller": ["endpointslice", "endpoint-slice-controller"],
  "endpointslicemirroring-controller": ["endpointslicemirroring", "endpoint-slice-mirroring-controller"],
  "ephemeral-volume-controller": ["ephemeral-volume", "ephemeral_volume"],
  "expand-controller": ["volume_expand"],
  "generic-garbage-collector": ["garbagecollector", "garbage-collector-controller"],
  "horizontal-pod-autoscaler": ["horizontalpodautoscaler", "horizontal-pod-autoscaler"],
  "job-controller": ["job", "job-controller"],
  "kube-apiserver-serving-clustertrustbundle-publisher": ["clustertrustbundle-publisher"],
  "legacy-service-account-token-cleaner": ["legacy-serviceaccount-token-cleaner"],
  "namespace-controller": ["namespace"],
  "node-controller": ["nodelifecycle", "node-ipam", "taint-eviction-controller", "node-controller", "cidrAllocator"],
  "persistent-volume-binder": ["persistentvolume-binder", "persistentvolume-reclaimer", "persistentvolume-controller"],
  "pod-garbage-collector": ["podgc"],
  "pv-protection-controller": ["persistentvolume-protection"],
  "pvc-protection-controller": ["persistentvolumeclaim-protection"],
  "replicaset-controller": ["replicaset", "replicaset-controller"],
  "replication-controller": ["replicationcontroller", "replication-controller"],
  "resource-claim-controller": ["resourceclaim", "resourceclaim-template", "resource_claim"],
  "resourcequota-controller": ["resourcequota"],
  "root-ca-cert-publisher": ["serviceaccount/configmaps"],
  "service-account-controller": ["serviceaccount"],
  "service-cidrs-controller": ["service-cidr"],
  "service-controller": ["service", "service-controller"],
  "statefulset-controller": ["statefulset", "statefulset-controller"],
  "storage-version-migrator-controller": ["storage-version-migrator"],
  "token-cleaner": ["token-cleaner"],
  "ttl-after-finished-controller": ["ttl-after-finished"],
  "ttl-controller": ["ttl"],
  "volumeattributesclass-protection-controller": ["volumeattributesclass-protection"],
};

export const controllerAccounts: readonly string[] = Object.keys(writersByAccount);

const accountByWriter: ReadonlyMap<string, string> = new Map(
  Object.entries(writersByAccount).flatMap(([account, writers]) => writers.map((writer) => [writer, account])),
);

/** Returns the account of a controller or of a source of Events, or undefined if it acts as the controller manager. */
export function accountOf(writer: string, resource = ""): string | undefined {
  return accountByWriter.get(`${writer}/${resource}`) ?? accountByWriter.get(writer);
}

/**
 * A request names its account by this parameter at the end of its Accept header. Batches and write streams carry that
 * header for each write, so all controllers still share them, and an apiserver of an earlier release ignores it.
 */
export const accountParameter = ";account=";
