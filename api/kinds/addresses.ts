/** Defines ServiceCIDR, a range from which Service IPs are allocated, and IPAddress, which records one allocation. */
import { ipText, parseIp } from "../../base/ip.ts";
import { type FieldError, invalid, required } from "../field_errors.ts";
import type { IPAddress, ParentReference, ServiceCIDR } from "../gen/types.ts";
import { quote } from "../go_text.ts";
import { asRecord, asStrings, getPath, text } from "../json_value.ts";
import { ipAddresses, serviceCidrs } from "../resources.ts";
import { validateDnsSubdomain, validateEach, validateIfSet, validateRequired } from "../rules/common.ts";
import { hasDuplicateIpFamily, ipProblems, validateCanonicalCidr } from "../rules/ip_fields.ts";
import { validateImmutable } from "../rules/meta.ts";
import { validatePathSegment } from "../rules/schema_rules.ts";
import { age, nameOf } from "../table/cells.ts";
import { columns } from "../table/columns.ts";
import { defineKind } from "./kind.ts";

export const serviceCidr = defineKind<ServiceCIDR>(serviceCidrs, {
  example: { spec: { cidrs: ["10.0.0.0/24"] } },
  statusProtectedBy: "ServiceCIDRStatusFieldWiping",
  rules: {
    anyGenerateName: true,
    check: ({ spec }, old) =>
      old === undefined ? validateRanges(spec?.cidrs) : validateRangeUpdate(spec?.cidrs, old.spec?.cidrs),
  },
  printer: {
    columns: columns("Name", "CIDRs", "Age"),
    cells: (it, now) => [nameOf(it), asStrings(getPath(it, "spec", "cidrs")).join(","), age(it, now)],
  },
});

export const ipAddress = defineKind<IPAddress>(ipAddresses, {
  example: {
    metadata: { name: "10.0.0.9" },
    spec: { parentRef: { resource: "services", namespace: "default", name: "s" } },
  },
  rules: {
    name: ipAddressName,
    check: ({ spec }) => validateParent(spec?.parentRef, "spec.parentRef"),
    checkUpdate: (next, old) => validateImmutable(next.spec?.parentRef, old.spec?.parentRef, "spec.parentRef"),
  },
  printer: {
    columns: columns("Name", "ParentRef"),
    cells: (it, now) => {
      const { group, resource, namespace, name } = asRecord(getPath(it, "spec", "parentRef"));
      const kind = text(group) === "" ? text(resource) : `${text(resource)}.${text(group)}`;
      // Upstream sends the age, too, without a column for it.
      return [
        nameOf(it),
        [kind, text(namespace), text(name)].filter((part) => part !== "").join("/").toLowerCase(),
        age(it, now),
      ];
    },
  },
});

function ipAddressName(name: string): string[] {
  const ip = parseIp(name);
  if (ip === undefined) return ipProblems(name);
  return ipText(ip) === name ? [] : [`must be in canonical form (${quote(ipText(ip))})`];
}

function validateParent(parent: ParentReference | undefined, path: string): FieldError[] {
  if (parent === undefined) return [required(path)];
  return [
    ...validateIfSet(parent.group, `${path}.group`, validateDnsSubdomain),
    ...validateRequired(parent.resource, `${path}.resource`, validatePathSegment),
    ...validateRequired(parent.name, `${path}.name`, validatePathSegment),
    ...validateIfSet(parent.namespace, `${path}.namespace`, validatePathSegment),
  ];
}

const rangesPath = "spec.cidrs";

function validateRanges(cidrs: readonly string[] | undefined): FieldError[] {
  if (cidrs === undefined) return [required(rangesPath, "at least one CIDR required")];
  if (cidrs.length > 2) return [invalid(rangesPath, { CIDRs: cidrs }, "may only hold up to 2 values")];
  const errors = validateEach(cidrs, rangesPath, validateCanonicalCidr);
  if (cidrs.length < 2 || errors.length > 0 || !hasDuplicateIpFamily(cidrs)) return errors;
  const text = "may specify no more than one IP for each IP family, i.e 192.168.0.0/24 and 2001:db8::/64";
  return [...errors, invalid(rangesPath, cidrs, text)];
}

/** Allows only one change: adding a CIDR of the other IP family. */
function validateRangeUpdate(next: readonly string[] | undefined, old: readonly string[] = []): FieldError[] {
  const isAddition = old.length === 1 && next?.length === 2;
  if (!isAddition && next?.length !== old.length) return validateImmutable(next, old, rangesPath);
  const errors = old.flatMap((cidr, i) => validateImmutable(next[i], cidr, `${rangesPath}[${i}]`));
  return isAddition ? [...errors, ...validateRanges(next)] : errors;
}
