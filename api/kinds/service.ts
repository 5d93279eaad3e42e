import type { Service } from "../gen/types.ts";
import { asRecord, asStrings, getPath, items, type Json, numberOrZero, text } from "../json_value.ts";
import { services } from "../resources.ts";
import { serviceRules } from "../rules/service.ts";
import { age, nameOf, selectorText } from "../table/cells.ts";
import { columns } from "../table/columns.ts";
import { serviceWarnings } from "../warnings/service.ts";
import { loadBalancerWarnings } from "../warnings/status.ts";
import { defineKind } from "./kind.ts";

/** A Service's rules are in `api/rules/service.ts`. The apiserver allocates its addresses and node ports. */
export const service = defineKind<Service>(services, {
  example: { spec: { ports: [{ port: 80 }] } },
  warnings: serviceWarnings,
  statusWarnings: loadBalancerWarnings,
  rules: serviceRules,
  printer: {
    columns: columns("Name", "Type", "Cluster-IP", "External-IP", "Port(s)", "Age", "Selector*"),
    cells: (it, now) => {
      const spec = asRecord(it["spec"]);
      return [
        nameOf(it),
        text(spec["type"]),
        asStrings(spec["clusterIPs"])[0] ?? (text(spec["clusterIP"]) || "<none>"),
        externalIp(it),
        servicePorts(items(spec["ports"])),
        age(it, now),
        selectorText(spec["selector"]),
      ];
    },
  },
  fields: (it) => ({
    "spec.clusterIP": text(getPath(it, "spec", "clusterIP")),
    "spec.type": text(getPath(it, "spec", "type")),
  }),
  createsOnUpdate: true,
  returnsDeleted: true,
  storedUnder: "services/specs",
});

function externalIp(service: Json): string {
  const spec = asRecord(service["spec"]);
  const external = asStrings(spec["externalIPs"]);
  if (spec["type"] === "ExternalName") return text(spec["externalName"]);
  if (spec["type"] === "LoadBalancer") {
    const ingress = items(getPath(service, "status", "loadBalancer", "ingress")).map(asRecord)
      .map((it) => text(it["ip"]) || text(it["hostname"]));
    const all = [...ingress, ...external].filter((it) => it !== "");
    return all.length > 0 ? all.join(",") : "<pending>";
  }
  return external.length > 0 ? external.join(",") : "<none>";
}

function servicePorts(ports: readonly unknown[]): string {
  if (ports.length === 0) return "<none>";
  return ports.map(asRecord).map((port) => {
    const node = numberOrZero(port["nodePort"]);
    return `${numberOrZero(port["port"])}${node > 0 ? `:${node}` : ""}/${text(port["protocol"])}`;
  }).join(",");
}
