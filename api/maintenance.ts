/**
 * A Lease that announces planned API downtime of up to `leaseDurationSeconds`, such as an upgrade. While it exists, a
 * federation hub waits that long before it moves replicas out of the cluster.
 */
export const maintenanceLease = { namespace: "kube-system", name: "sauropod-maintenance" } as const;
