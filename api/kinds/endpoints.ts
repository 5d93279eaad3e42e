/** Defines Endpoints and their successor, EndpointSlices, which list a Service's backends. */
import type { Endpoints, EndpointSlice } from "../gen/types.ts";
import { asRecord, asStrings, equalJson, items, type Json, numberOrZero, text } from "../json_value.ts";
import { endpoints, endpointSlices } from "../resources.ts";
import { validateEndpoints, validateSlice } from "../rules/endpoints.ts";
import { ipWarnings } from "../rules/ip_fields.ts";
import { age, nameOf, truncatedList } from "../table/cells.ts";
import { columns } from "../table/columns.ts";
import { defineKind } from "./kind.ts";

export const endpointsKind = defineKind<Endpoints>(endpoints, {
  createsOnUpdate: true,
  example: { subsets: [{ addresses: [{ ip: "10.0.0.1" }], ports: [{ port: 80 }] }] },
  warnings: ({ subsets = [] }) =>
    subsets.flatMap((subset, i) =>
      (["addresses", "notReadyAddresses"] as const).flatMap((list) =>
        subset[list]?.flatMap(({ ip }, j) => ipWarnings(ip, `subsets[${i}].${list}[${j}].ip`)) ?? []
      )
    ),
  rules: {
    check: (object, _old, context) => validateEndpoints(object, context),
    setDefaults(object) {
      for (const subset of object.subsets ?? []) {
        for (const port of subset.ports ?? []) port.protocol ??= "TCP";
      }
    },
  },
  printer: {
    columns: columns("Name", "Endpoints", "Age"),
    cells: (it, now) => [nameOf(it), endpointList(items(it["subsets"]).map(asRecord)), age(it, now)],
  },
  storedUnder: "services/endpoints",
});

export const endpointSlice = defineKind<EndpointSlice>(endpointSlices, {
  example: { addressType: "IPv4", endpoints: [{ addresses: ["10.0.0.1"] }], ports: [{ port: 80 }] },
  warnings: ({ addressType, endpoints = [] }, old) =>
    addressType === "FQDN"
      ? old === null ? ["spec.addressType: FQDN endpoints are deprecated"] : []
      : endpoints.flatMap(({ addresses }, i) =>
        addresses.flatMap((ip, j) => ipWarnings(ip, `endpoints[${i}].addresses[${j}]`))
      ),
  rules: {
    generationOf: ["addressType", "endpoints", "ports"],
    fixed: ["addressType"],
    setDefaults(object) {
      for (const port of object.ports ?? []) {
        port.name ??= "";
        port.protocol ??= "TCP";
      }
    },
    prepareForCreate: (object) => dropTopology(object),
    prepareForUpdate(next, old) {
      dropTopology(next, old);
      // Label changes increment the generation too, because labels name the slice's Service and manager.
      const same = [
        (it: EndpointSlice) => it.metadata?.labels,
        (it: EndpointSlice) => [it.addressType, it.endpoints, it.ports],
      ]
        .every((part) => equalJson(part(next), part(old)));
      next.metadata = { ...next.metadata, generation: (old.metadata?.generation ?? 0) + (same ? 0 : 1) };
    },
    check: (object, old, context) =>
      validateSlice(equalJson(object.endpoints, old?.endpoints) ? { ...object, endpoints: [] } : object, context),
  },
  printer: {
    columns: columns("Name", "AddressType", "Ports", "Endpoints", "Age"),
    cells: (it, now) => [
      nameOf(it),
      text(it["addressType"]),
      truncatedList(items(it["ports"]).map(asRecord).map((port) => String(port["port"] ?? port["name"] ?? "*")), 3),
      truncatedList(items(it["endpoints"]).flatMap((endpoint) => asStrings(asRecord(endpoint)["addresses"])), 3),
      age(it, now),
    ],
  },
});

/** Formats the ready addresses, each combined with every port of its subset. */
function endpointList(subsets: readonly Json[]): string {
  if (subsets.length === 0) return "<none>";
  const all = subsets.flatMap((subset) => {
    const ips = items(subset["addresses"]).map((address) => text(asRecord(address)["ip"]));
    const ports = items(subset["ports"]).map((port) => numberOrZero(asRecord(port)["port"]));
    return ports.length === 0 ? ips : ports.flatMap((port) => ips.map((ip) => `${ip}:${port}`));
  });
  return all.length === 0 ? "" : truncatedList(all, 3);
}

/** Clears `deprecatedTopology`, a field of a removed API version, unless the endpoints are unchanged. */
function dropTopology({ endpoints }: EndpointSlice, old?: EndpointSlice): void {
  if (!endpoints?.some(({ deprecatedTopology }) => deprecatedTopology) || equalJson(endpoints, old?.endpoints)) return;
  for (const endpoint of endpoints) delete endpoint.deprecatedTopology;
}
