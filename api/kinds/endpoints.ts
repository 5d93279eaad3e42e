/** Where a Service leads: Endpoints, and the EndpointSlices that took their place. */
import { duplicate, type FieldError, invalid, required, tooMany } from "../field_errors.ts";
import type { DiscoveryV1EndpointPort, Endpoint, Endpoints, EndpointSlice } from "../gen/types.ts";
import { items, type Json, record, text, texts, whole } from "../json_value.ts";
import { isIpv4, isIpv6, portNumber } from "../names.ts";
import { endpoints, endpointSlices } from "../resources.ts";
import { each, labelAt, nonSpecialIp, oneOf, qualifiedAt, subdomainAt, unset } from "../rules/common.ts";
import { countGeneration, firstGeneration, metadataRules } from "../rules/generic.ts";
import { immutable, nameRules, validateMeta, validateMetaUpdate } from "../rules/meta.ts";
import type { RuleContext } from "../rules/types.ts";
import { age, firstFew, nameOf } from "../table/cells.ts";
import { columns } from "../table/columns.ts";
import { defineKind } from "./kind.ts";

const metaRule = { namespaced: true, name: nameRules.subdomain } as const;

export const endpointsKind = defineKind<Endpoints>(endpoints, {
  createsOnUpdate: true,
  example: { subsets: [{ addresses: [{ ip: "10.0.0.1" }], ports: [{ port: 80 }] }] },
  deprecated: "v1 Endpoints is deprecated in v1.33+; use discovery.k8s.io/v1 EndpointSlice",
  rules: {
    setDefaults(object) {
      for (const subset of object.subsets ?? []) {
        for (const port of subset.ports ?? []) port.protocol ??= "TCP";
      }
    },
  },
  printer: {
    columns: columns("Name", "Endpoints", "Age"),
    cells: (it, now) => [nameOf(it), endpointList(items(it["subsets"]).map(record)), age(it, now)],
  },
  storedUnder: "services/endpoints",
});

export const endpointSlice = defineKind<EndpointSlice>(endpointSlices, {
  example: { addressType: "IPv4", endpoints: [{ addresses: ["10.0.0.1"] }], ports: [{ port: 80 }] },
  rules: {
    ...metadataRules(metaRule),
    hasGeneration: true,
    setDefaults(object) {
      for (const port of object.ports ?? []) {
        port.name ??= "";
        port.protocol ??= "TCP";
      }
    },
    prepareForCreate: firstGeneration,
    prepareForUpdate: (next, old) => countGeneration(next, old, "addressType", "endpoints", "ports"),
    validate: (object, context) => [
      ...validateMeta(object.metadata, metaRule),
      ...validateSlice(object, context),
    ],
    validateUpdate: (next, old, context) => [
      ...validateMetaUpdate(next.metadata, old.metadata),
      ...validateSlice(next, context),
      ...immutable(next.addressType, old.addressType, "addressType"),
    ],
  },
  printer: {
    columns: columns("Name", "AddressType", "Ports", "Endpoints", "Age"),
    cells: (it, now) => [
      nameOf(it),
      text(it["addressType"]),
      firstFew(items(it["ports"]).map(record).map((port) => String(port["port"] ?? port["name"] ?? "*")), 3),
      firstFew(items(it["endpoints"]).flatMap((endpoint) => texts(record(endpoint)["addresses"])), 3),
      age(it, now),
    ],
  },
});

/** Ready addresses, each with each port of its subset. */
function endpointList(subsets: readonly Json[]): string {
  if (subsets.length === 0) return "<none>";
  const all = subsets.flatMap((subset) => {
    const ips = items(subset["addresses"]).map((address) => text(record(address)["ip"]));
    const ports = items(subset["ports"]).map((port) => whole(record(port)["port"]));
    return ports.length === 0 ? ips : ports.flatMap((port) => ips.map((ip) => `${ip}:${port}`));
  });
  return all.length === 0 ? "" : firstFew(all, 3);
}

const endpointsMax = 1000;
const addressesMax = 100;
const portsMax = 20_000;

function validateSlice(slice: EndpointSlice, context: RuleContext): FieldError[] {
  const errors = oneOf(slice.addressType, "addressType", ["FQDN", "IPv4", "IPv6"]);
  const endpoints = slice.endpoints ?? [];
  if (endpoints.length > endpointsMax) return [...errors, tooMany("endpoints", endpoints.length, endpointsMax)];
  for (const [i, endpoint] of endpoints.entries()) {
    errors.push(...validateEndpoint(endpoint, slice.addressType, context, `endpoints[${i}]`));
  }
  return [...errors, ...validatePorts(slice.ports ?? [])];
}

function validateEndpoint(endpoint: Endpoint, type: string, context: RuleContext, path: string): FieldError[] {
  const errors: FieldError[] = [];
  const addresses = endpoint.addresses ?? [];
  if (addresses.length === 0) errors.push(required(`${path}.addresses`, "must contain at least 1 address"));
  if (addresses.length > addressesMax) {
    errors.push(tooMany(`${path}.addresses`, addresses.length, addressesMax));
  }
  for (const [i, address] of addresses.entries()) {
    const at = `${path}.addresses[${i}]`;
    if (type === "FQDN") errors.push(...subdomainAt(address.replace(/\.$/, ""), at));
    else if (type === "IPv4" && !isIpv4(address)) errors.push(invalid(at, address, "must be a valid IPv4 address"));
    else if (type === "IPv6" && !isIpv6(address)) errors.push(invalid(at, address, "must be a valid IPv6 address"));
    else errors.push(...nonSpecialIp(address, at, context.allowLoopbackEndpoints));
  }
  if (endpoint.nodeName !== undefined) errors.push(...subdomainAt(endpoint.nodeName, `${path}.nodeName`));
  if (endpoint.hostname !== undefined) errors.push(...labelAt(endpoint.hostname, `${path}.hostname`));
  return errors;
}

function validatePorts(ports: readonly DiscoveryV1EndpointPort[]): FieldError[] {
  if (ports.length > portsMax) return [tooMany("ports", ports.length, portsMax)];
  const errors: FieldError[] = [];
  const names = new Set<string>();
  for (const [i, port] of ports.entries()) {
    const at = `ports[${i}]`;
    const name = port.name ?? "";
    if (name !== "") errors.push(...labelAt(name, `${at}.name`));
    if (names.has(name)) errors.push(duplicate(`${at}.name`, name));
    names.add(name);
    errors.push(...oneOf(port.protocol, `${at}.protocol`, ["SCTP", "TCP", "UDP"]));
    if (port.port !== undefined) errors.push(...each(portNumber(port.port), `${at}.port`, port.port));
    if (!unset(port.appProtocol)) errors.push(...qualifiedAt(port.appProtocol, `${at}.appProtocol`));
  }
  return errors;
}
