/** Where Services' addresses come from, and who has which. */
import type { ServiceCIDR } from "../gen/types.ts";
import { dig, record, text, texts } from "../json_value.ts";
import { isIpAddress } from "../names.ts";
import { ipAddresses, serviceCidrs } from "../resources.ts";
import { cidrAt, eachItem } from "../rules/common.ts";
import { age, nameOf } from "../table/cells.ts";
import { columns } from "../table/columns.ts";
import { defineKind } from "./kind.ts";

export const serviceCidr = defineKind<ServiceCIDR>(serviceCidrs, {
  example: { spec: { cidrs: ["10.0.0.0/24"] } },
  rules: { needs: ["spec.cidrs"], fixed: ["spec"], check: ({ spec }) => eachItem(spec?.cidrs, "spec.cidrs", cidrAt) },
  printer: {
    columns: columns("Name", "CIDRs", "Age"),
    cells: (it, now) => [nameOf(it), texts(dig(it, "spec", "cidrs")).join(","), age(it, now)],
  },
});

export const ipAddress = defineKind(ipAddresses, {
  example: {
    metadata: { name: "10.0.0.9" },
    spec: { parentRef: { resource: "services", namespace: "default", name: "s" } },
  },
  rules: { name: ipAddressName, needs: ["spec.parentRef"] },
  printer: {
    columns: columns("Name", "ParentRef"),
    cells: (it) => {
      const { group, resource, namespace, name } = record(dig(it, "spec", "parentRef"));
      const kind = text(group) === "" ? text(resource) : `${text(resource)}.${text(group)}`;
      return [nameOf(it), [kind, text(namespace), text(name)].filter((part) => part !== "").join("/").toLowerCase()];
    },
  },
});

function ipAddressName(name: string): string[] {
  return isIpAddress(name) ? [] : ["must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)"];
}
