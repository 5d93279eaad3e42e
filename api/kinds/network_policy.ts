import { containsIp } from "../../base/ip.ts";
import { type FieldError, forbidden, invalid, required } from "../field_errors.ts";
import type { IPBlock, NetworkPolicy, NetworkPolicyPeer, NetworkPolicyPort } from "../gen/types.ts";
import { getPath } from "../json_value.ts";
import { validateLabelSelector } from "../labels.ts";
import { networkPolicies } from "../resources.ts";
import { validateEach, validateOptionalOneOf, validatePortNumberOrName, validateRequired } from "../rules/common.ts";
import { ensureSpec } from "../rules/generic.ts";
import { cidrWarnings, validateCidrField } from "../rules/ip_fields.ts";
import { age, nameOf, selectorText } from "../table/cells.ts";
import { columns } from "../table/columns.ts";
import { defineKind } from "./kind.ts";
import type { Features } from "../versions/mod.ts";
import { parseLenientCidr } from "../lenient_ip.ts";

export const networkPolicy = defineKind<NetworkPolicy>(networkPolicies, {
  example: { spec: { podSelector: {} } },
  warnings: ({ spec }) => [
    ...spec?.ingress?.flatMap(({ from }, i) => peerWarnings(from, `spec.ingress[${i}].from`)) ?? [],
    ...spec?.egress?.flatMap(({ to }, i) => peerWarnings(to, `spec.egress[${i}].to`)) ?? [],
  ],
  rules: {
    generationOf: ["spec"],
    setDefaults(object) {
      const spec = ensureSpec(object);
      // Go always serializes the selector, even if it is empty.
      spec.podSelector ??= {};
      for (const rule of [...spec.ingress ?? [], ...spec.egress ?? []]) {
        for (const port of rule.ports ?? []) port.protocol ??= "TCP";
      }
      if ((spec.policyTypes ?? []).length > 0) return;
      spec.policyTypes = (spec.egress ?? []).length > 0 ? ["Ingress", "Egress"] : ["Ingress"];
    },
    check({ spec }, _old, { features }) {
      const peerAt = (peer: NetworkPolicyPeer, at: string) => validatePeer(peer, at, features);
      const { podSelector, policyTypes = [], ingress, egress } = spec ?? {};
      return [
        ...validateLabelSelector(podSelector, "spec.podSelector"),
        ...validateEach(ingress, "spec.ingress", ({ ports, from }, at) => [
          ...validateEach(ports, `${at}.ports`, validatePort),
          ...validateEach(from, `${at}.from`, peerAt),
        ]),
        ...validateEach(egress, "spec.egress", ({ ports, to }, at) => [
          ...validateEach(ports, `${at}.ports`, validatePort),
          ...validateEach(to, `${at}.to`, peerAt),
        ]),
        ...(policyTypes.length > 2
          ? [invalid("spec.policyTypes", policyTypes, "may not specify more than two policyTypes")]
          : validateEach(
            policyTypes,
            "spec.policyTypes",
            (type, at) => validateOptionalOneOf(type, at, ["Ingress", "Egress"]),
          )),
      ];
    },
  },
  printer: {
    columns: columns("Name", "Pod-Selector", "Age"),
    cells: (it, now) => [nameOf(it), selectorText(getPath(it, "spec", "podSelector")), age(it, now)],
  },
});

function peerWarnings(peers: readonly NetworkPolicyPeer[] | undefined, path: string): string[] {
  return (peers ?? []).flatMap(({ ipBlock }, i) => [
    ...cidrWarnings(ipBlock?.cidr ?? "", `${path}[${i}].ipBlock.cidr`),
    ...ipBlock?.except?.flatMap((cidr, j) => cidrWarnings(cidr, `${path}[${i}].ipBlock.except[${j}]`)) ?? [],
  ]);
}

function validatePort({ protocol, port, endPort }: NetworkPolicyPort, at: string): FieldError[] {
  const errors = validateOptionalOneOf(protocol, `${at}.protocol`, ["TCP", "UDP", "SCTP"]);
  if (port !== undefined) errors.push(...validatePortNumberOrName(port, `${at}.port`));
  if (endPort === undefined) return errors;
  if (typeof port !== "number") {
    const how = port === undefined ? "not specified" : "non-numeric";
    return [...errors, invalid(`${at}.endPort`, endPort, `may not be specified when \`port\` is ${how}`)];
  }
  // Upstream reports the value of `port` here, not `endPort`.
  if (endPort < port) errors.push(invalid(`${at}.endPort`, port, "must be greater than or equal to `port`"));
  return [...errors, ...validatePortNumberOrName(endPort, `${at}.endPort`)];
}

function validatePeer(
  { podSelector, namespaceSelector, ipBlock }: NetworkPolicyPeer,
  at: string,
  features: Features,
): FieldError[] {
  const hasSelector = podSelector !== undefined || namespaceSelector !== undefined;
  if (!hasSelector && ipBlock === undefined) return [required(at, "must specify a peer")];
  return [
    ...validateLabelSelector(podSelector, `${at}.podSelector`),
    ...validateLabelSelector(namespaceSelector, `${at}.namespaceSelector`),
    ...(ipBlock === undefined ? [] : validateIpBlock(ipBlock, `${at}.ipBlock`, features)),
    ...(hasSelector && ipBlock !== undefined ? [forbidden(at, "may not specify both ipBlock and another peer")] : []),
  ];
}

function validateIpBlock({ cidr = "", except }: IPBlock, at: string, features: Features): FieldError[] {
  const errors = validateRequired(cidr, `${at}.cidr`, (text, path) => validateCidrField(text, path, features));
  const block = parseLenientCidr(cidr);
  if (block === undefined) return errors;
  // Upstream compares the lengths as they are written, also for an IPv4-mapped range.
  const prefixOf = (text: string) => Number(text.split("/")[1]);
  return errors.concat(validateEach(except, `${at}.except`, (text, path) => {
    const exceptCidr = parseLenientCidr(text);
    const outside = exceptCidr !== undefined &&
      (prefixOf(text) <= prefixOf(cidr) || !containsIp(block, exceptCidr.address));
    return [
      ...validateCidrField(text, path, features),
      ...(outside ? [invalid(path, text, "must be a strict subset of `cidr`")] : []),
    ];
  }));
}
