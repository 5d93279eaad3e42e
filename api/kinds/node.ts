import { duplicate, type FieldError, forbidden, invalid } from "../field_errors.ts";
import type { Node } from "../gen/types.ts";
import { asRecord, getPath, items, type Json, text } from "../json_value.ts";
import { nodes } from "../resources.ts";
import { metadataRules } from "../rules/generic.ts";
import { cidrWarnings, hasDuplicateIpFamily, validateCidrField } from "../rules/ip_fields.ts";
import { nameRules, validateMeta, validateMetaUpdate } from "../rules/meta.ts";
import { validateTaints } from "../rules/placement.ts";
import { roundToMilli, validateQuantity } from "../rules/resource_lists.ts";
import { age, nameOf } from "../table/cells.ts";
import { columns, type Printer } from "../table/columns.ts";
import { defineKind } from "./kind.ts";
import type { Features } from "../versions/mod.ts";
import type { RuleContext } from "../rules/types.ts";

const metaRule = { namespaced: false, name: nameRules.subdomain } as const;

export const node = defineKind<Node>(nodes, {
  warnings: ({ spec }) => [
    ...spec?.externalID === undefined ? [] : ["spec.externalID: this field is deprecated, and is unused by Kubernetes"],
    ...spec?.podCIDRs?.flatMap((cidr, i) => cidrWarnings(cidr, `spec.podCIDRs[${i}]`)) ?? [],
  ],
  rules: {
    ...metadataRules(metaRule),
    setDefaults(node) {
      const spec = node.spec ??= {};
      // Keep `podCIDR` and `podCIDRs` in sync. If they disagree, `podCIDR` wins.
      if (spec.podCIDR !== undefined && spec.podCIDR !== spec.podCIDRs?.[0]) spec.podCIDRs = [spec.podCIDR];
      else if (spec.podCIDRs?.[0]) spec.podCIDR = spec.podCIDRs[0];
      const status = node.status;
      if (status === undefined) return;
      if (status.allocatable === undefined && status.capacity !== undefined) {
        status.allocatable = { ...status.capacity };
      }
      roundToMilli(status.capacity);
      roundToMilli(status.allocatable);
    },
    validate: (node, { features }) => {
      return [
        ...validateMeta(node.metadata, metaRule),
        // Upstream reports taint errors under `metadata`.
        ...validateTaints(node.spec?.taints, "metadata.taints"),
        ...validateResources(node),
        ...validateCidrs(node.spec?.podCIDRs ?? [], features),
      ];
    },
    validateUpdate: validateNodeUpdate,
    validateStatusUpdate: validateNodeUpdate,
  },
  printer: nodePrinter(true),
  printerOf: (features) => nodePrinter(features.has("nodeTableHasArchitecture")),
  fields: (it) => ({ "spec.unschedulable": String(getPath(it, "spec", "unschedulable") === true) }),
  storedUnder: "minions",
});

function validateResources(node: Node): FieldError[] {
  const errors: FieldError[] = [];
  for (const list of ["capacity", "allocatable"] as const) {
    for (const [name, text] of Object.entries(node.status?.[list] ?? {})) {
      errors.push(...validateQuantity(name, text, `status.${list}.${name}`));
    }
  }
  return errors;
}

function validateCidrs(cidrs: readonly string[], features: Features): FieldError[] {
  const path = "spec.podCIDRs";
  const errors = cidrs.flatMap((cidr, i) => validateCidrField(cidr, `${path}[${i}]`, features));
  if (cidrs.length < 2 || (errors.length === 0 && !hasDuplicateIpFamily(cidrs))) return errors;
  return [...errors, invalid(path, cidrs, "may specify no more than one CIDR for each IP family")];
}

function validateNodeUpdate(next: Node, old: Node, { features }: RuleContext): FieldError[] {
  const errors = [
    ...validateMetaUpdate(next.metadata, old.metadata),
    ...validateMeta(next.metadata, metaRule),
    ...validateResources(next),
    ...validateCidrs(next.spec?.podCIDRs ?? [], features),
  ];
  if (next.spec?.externalID !== old.spec?.externalID) errors.push(forbidden("spec.externalID", "may not be updated"));
  const seen = new Set<string>();
  for (const [i, address] of (next.status?.addresses ?? []).entries()) {
    const key = `${address.type}/${address.address}`;
    if (seen.has(key)) {
      errors.push(duplicate(`status.addresses[${i}]`, { Type: address.type, Address: address.address }));
    }
    seen.add(key);
  }
  const before = old.spec?.podCIDRs ?? [];
  const after = next.spec?.podCIDRs ?? [];
  if (before.length > 0 && (before.length !== after.length || before.some((cidr, i) => cidr !== after[i]))) {
    errors.push(forbidden("spec.podCIDRs", 'node updates may not change podCIDR except from "" to valid'));
  }
  const provider = old.spec?.providerID ?? "";
  if (provider !== "" && provider !== next.spec?.providerID) {
    errors.push(forbidden("spec.providerID", 'node updates may not change providerID except from "" to valid'));
  }
  return [...errors, ...validateTaints(next.spec?.taints, "metadata.taints")];
}

function nodeStatus(node: Json): string {
  const ready = items(getPath(node, "status", "conditions")).map(asRecord).find((it) => it["type"] === "Ready");
  const statusParts = [ready === undefined ? "Unknown" : ready["status"] === "True" ? "Ready" : "NotReady"];
  if (getPath(node, "spec", "unschedulable") === true) statusParts.push("SchedulingDisabled");
  return statusParts.join(",");
}

function nodeRoles(node: Json): string {
  const labels = asRecord(getPath(node, "metadata", "labels"));
  const roles = new Set<string>();
  for (const [label, value] of Object.entries(labels)) {
    if (label.startsWith("node-role.kubernetes.io/") && label.length > 24) roles.add(label.slice(24));
    else if (label === "kubernetes.io/role" && value !== "") roles.add(text(value));
  }
  return roles.size === 0 ? "<none>" : [...roles].sort().join(",");
}

function nodeAddress(node: Json, type: string): string {
  const address = items(getPath(node, "status", "addresses")).map(asRecord).find((it) => it["type"] === type);
  return address === undefined ? "<none>" : text(address["address"]);
}

function nodePrinter(showsArchitecture: boolean): Printer {
  return {
    columns: columns(
      "Name",
      "Status",
      "Roles",
      "Age",
      "Version",
      "Internal-IP*",
      "External-IP*",
      "OS-Image*",
      "Kernel-Version*",
      "Container-Runtime*",
    ),
    cells: (it, now) => {
      const system = asRecord(getPath(it, "status", "nodeInfo"));
      const architecture = showsArchitecture ? text(system["architecture"]) : "";
      return [
        nameOf(it),
        nodeStatus(it),
        nodeRoles(it),
        age(it, now),
        text(system["kubeletVersion"]),
        nodeAddress(it, "InternalIP"),
        nodeAddress(it, "ExternalIP"),
        text(system["osImage"]) || "<unknown>",
        (text(system["kernelVersion"]) || "<unknown>") + (architecture && ` (${architecture})`),
        text(system["containerRuntimeVersion"]) || "<unknown>",
      ];
    },
  };
}
