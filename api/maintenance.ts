/**
 * A Lease by which a cluster announces that its API may be away for `leaseDurationSeconds`, as in an upgrade. While it exists,
 * a federation's hub waits that long before it moves replicas out of the cluster.
 */
export const maintenanceLease = { namespace: "kube-system", name: "sauropod-maintenance" } as const;
