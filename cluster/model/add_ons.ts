/** What `up` puts into a cluster that is no component of it. */
export const addOns = ["dns", "storage", "snapshots", "ingress", "metrics", "logging", "vpa", "dashboard"] as const;
export type AddOn = typeof addOns[number];
