/** Validates a Service's cluster IPs and IP families. */
import { familyOf } from "../service_addresses.ts";
import { duplicate, type FieldError, invalid, required } from "../field_errors.ts";
import type { ServiceSpec } from "../gen/types.ts";
import { duplicateDetector, unset, validateEach, validateOptionalOneOf } from "./common.ts";
import { hasDuplicateIpFamily, validateIpField } from "./ip_fields.ts";
import {
  hasManualEndpoints,
  isHeadless,
  keepsPreferredFamilies,
  listsLosingIpFamily,
  needsClusterIp,
} from "./service_defaults.ts";
import type { Features } from "../versions/mod.ts";
import type { RuleContext } from "./types.ts";

/** Validates in stages, before any other check, and reports only the first failing stage, as upstream does. */
export function validateAddresses(
  spec: ServiceSpec,
  old: ServiceSpec | undefined,
  { ipFamilies: configured = ["IPv4"], features }: RuleContext,
): FieldError[] {
  if (!needsClusterIp(spec) || keepsPreferredFamilies(spec, old)) return [];
  for (const stage of [() => validateFields(spec, features), validatePolicy, validateConfigured]) {
    const errors = stage(spec, old, configured);
    if (errors.length > 0) return errors;
  }
  return [];
}

function validateFields(
  { clusterIP, clusterIPs = [], ipFamilies = [], ipFamilyPolicy }: ServiceSpec,
  features: Features,
): FieldError[] {
  const path = "spec.clusterIPs";
  const isRepeat = duplicateDetector();
  const errors = [
    ...validateEach(ipFamilies, "spec.ipFamilies", (family, at) => [
      ...validateOptionalOneOf(family, at, ["IPv4", "IPv6"]),
      ...isRepeat(family) ? [duplicate(at, family)] : [],
    ]),
    ...validateOptionalOneOf(ipFamilyPolicy, "spec.ipFamilyPolicy", [
      "PreferDualStack",
      "RequireDualStack",
      "SingleStack",
    ]),
  ];
  const refuse = (detail: string) => errors.push(invalid(path, clusterIPs, detail));
  if (unset(clusterIP)) {
    if (clusterIPs.length > 0) refuse("must be empty when `clusterIP` is not specified");
  } else if (clusterIPs.length === 0) errors.push(required(path));
  else if (clusterIPs[0] !== clusterIP) refuse("first value must match `clusterIP`");
  const isNone = clusterIPs[0] === "None";
  if (isNone && clusterIPs.length > 1) refuse("'None' must be the first and only value");
  if (clusterIPs.length > 2) refuse("may only hold up to 2 values");
  const malformed = clusterIPs.flatMap((address, i) =>
    i === 0 && isNone ? [] : validateIpField(address, `${path}[${i}]`, features)
  );
  if (isNone || malformed.length > 0) return [...errors, ...malformed];
  if (hasDuplicateIpFamily(clusterIPs)) refuse("may specify no more than one IP for each IP family");
  return errors.concat(clusterIPs.flatMap((address, i) => {
    const family = ipFamilies[i];
    if ((family !== "IPv4" && family !== "IPv6") || family === familyOf(address)) return [];
    return [invalid(`${path}[${i}]`, address, `expected an ${family} value as indicated by \`ipFamilies[${i}]\``)];
  }));
}

function validatePolicy(spec: ServiceSpec, old: ServiceSpec | undefined): FieldError[] {
  const { ipFamilyPolicy: policy, ipFamilies = [], clusterIPs = [] } = spec;
  const refuse = (detail: string) => [invalid("spec.ipFamilyPolicy", policy, detail)];
  if (policy !== "SingleStack") {
    const nouns = { clusterIPs: "cluster IP", ipFamilies: "IP family" };
    return listsLosingIpFamily(spec, old).flatMap((field) =>
      refuse(`must be 'SingleStack' to release the secondary ${nouns[field]}`)
    );
  }
  const dualStack = "must be 'RequireDualStack' or 'PreferDualStack' when multiple";
  return [
    ...clusterIPs.length === 2 ? refuse(`${dualStack} cluster IPs are specified`) : [],
    ...ipFamilies.length === 2 ? refuse(`${dualStack} IP families are specified`) : [],
  ];
}

function validateConfigured(spec: ServiceSpec, _old: unknown, configured: readonly string[]): FieldError[] {
  const { ipFamilyPolicy: policy, ipFamilies = [], clusterIPs = [] } = spec;
  if (hasManualEndpoints(spec)) return [];
  const inferred = clusterIPs.findIndex((address, i) =>
    i >= ipFamilies.length && address !== "None" && !configured.includes(familyOf(address))
  );
  if (inferred >= 0) {
    return [
      invalid(
        `spec.clusterIPs[${inferred}]`,
        clusterIPs,
        `may not use ${familyOf(clusterIPs[inferred] ?? "")} on a cluster which is not configured for it`,
      ),
    ];
  }
  return [
    ...policy === "RequireDualStack" && configured.length < 2
      ? [invalid("spec.ipFamilyPolicy", policy, "this cluster is not configured for dual-stack services")]
      : [],
    ...validateEach(
      ipFamilies,
      "spec.ipFamilies",
      (family, at) => !configured.includes(family) ? [invalid(at, family, "not configured on this cluster")] : [],
    ),
  ];
}

/** Forbids changing a Service's primary cluster IP or IP family, unless its old or new type is ExternalName. */
export function validateAddressChange(next: ServiceSpec, old: ServiceSpec): FieldError[] {
  if (!needsClusterIp(next) || !needsClusterIp(old)) return [];
  const immutableFields = isHeadless(next) || isHeadless(old)
    ? ["clusterIPs"] as const
    : ["clusterIPs", "ipFamilies"] as const;
  return immutableFields.flatMap((field) => {
    // The second item may be added or removed, but not replaced.
    const changed = (old[field] ?? []).flatMap((item, i) => {
      const now = next[field]?.[i];
      return now === item || (i > 0 && now === undefined) ? [] : [i];
    });
    return changed.map((i) => invalid(`spec.${field}[${i}]`, next[field], "may not change once set"));
  });
}
