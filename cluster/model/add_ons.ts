/** The add-ons: objects that `up` creates in a cluster, which are not components of it. */
export const addOns = ["dns", "storage", "snapshots", "ingress", "metrics", "logging", "vpa", "dashboard"] as const;
export type AddOn = typeof addOns[number];
