/** The add-ons, which are ordinary objects that `up` creates rather than supervised components. */
export const addOns = ["dns", "storage", "snapshots", "ingress", "metrics", "logging", "vpa", "dashboard"] as const;
export type AddOn = typeof addOns[number];

export function hasDns({ addOns = [] }: { readonly addOns?: readonly AddOn[] | undefined }): boolean {
  return addOns.includes("dns");
}
