/** Makes the labels usable that troubleshoot.sh has redacted. */
import { getPath, isRecord } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";

/** troubleshoot.sh writes this in the place of what it redacts. */
export const redactionMask = "***HIDDEN***";
/** This word is valid in a label, and needs no quotes in YAML. */
export const maskStandIn = "HIDDEN";

/** These fields hold labels and taints, or what matches them. */
const labelFields = /^(labels|selector|nodeSelector|(node)?[aA]ffinity|topologySpreadConstraints|taints|tolerations)$/;
const hostnameLabel = "kubernetes.io/hostname";

/** Replaces the mask in labels, taints and selectors, in place. Returns whether there was one. */
export function replaceMaskedLabels(object: KubeObject): boolean {
  let isMasked = false;
  function replaced(text: string): string {
    isMasked ||= text.includes(redactionMask);
    return text.replaceAll(redactionMask, maskStandIn);
  }
  function visit(value: unknown, isLabel: boolean): unknown {
    if (typeof value === "string") return isLabel ? replaced(value) : value;
    if (Array.isArray(value)) return value.map((item) => visit(item, isLabel));
    if (!isRecord(value)) return value;
    return Object.fromEntries(
      Object.entries(value).map((
        [key, field],
      ) => [isLabel ? replaced(key) : key, visit(field, isLabel || labelFields.test(key))]),
    );
  }
  const hostname = String(getPath(object, "metadata", "labels", hostnameLabel));
  Object.assign(object, visit(object, false));
  // Nodes with one hostname would count as one node for anti-affinity and spreading.
  const { name = "", labels } = object.metadata ?? {};
  if (object.kind === "Node" && labels && hostname.includes(redactionMask)) labels[hostnameLabel] = name;
  return isMasked;
}
