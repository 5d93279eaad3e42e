import type { Service } from "../gen/types.ts";
import { dig, items, type Json, numberOrZero, record, text, texts } from "../json_value.ts";
import { services } from "../resources.ts";
import { serviceRules } from "../rules/service.ts";
import { age, nameOf, selectorText } from "../table/cells.ts";
import { columns } from "../table/columns.ts";
import { serviceWarnings } from "../warnings/service.ts";
import { defineKind } from "./kind.ts";

/** A Service's rules are in `api/rules/service.ts`. The apiserver allocates its addresses and node ports. */
export const service = defineKind<Service>(services, {
  example: { spec: { ports: [{ port: 80 }] } },
  warnings: serviceWarnings,
  rules: serviceRules,
  printer: {
    columns: columns("Name", "Type", "Cluster-IP", "External-IP", "Port(s)", "Age", "Selector*"),
    cells: (it, now) => {
      const spec = record(it["spec"]);
      return [
        nameOf(it),
        text(spec["type"]),
        texts(spec["clusterIPs"])[0] ?? (text(spec["clusterIP"]) || "<none>"),
        externalIp(it),
        servicePorts(items(spec["ports"])),
        age(it, now),
        selectorText(spec["selector"]),
      ];
    },
  },
  fields: (it) => ({
    "spec.clusterIP": text(dig(it, "spec", "clusterIP")),
    "spec.type": text(dig(it, "spec", "type")),
  }),
  createsOnUpdate: true,
  returnsDeleted: true,
  storedUnder: "services/specs",
});

function externalIp(service: Json): string {
  const spec = record(service["spec"]);
  const external = texts(spec["externalIPs"]);
  if (spec["type"] === "ExternalName") return text(spec["externalName"]);
  if (spec["type"] === "LoadBalancer") {
    const ingress = items(dig(service, "status", "loadBalancer", "ingress")).map(record)
      .map((it) => text(it["ip"]) || text(it["hostname"]));
    const all = [...ingress, ...external].filter((it) => it !== "");
    return all.length > 0 ? all.join(",") : "<pending>";
  }
  return external.length > 0 ? external.join(",") : "<none>";
}

function servicePorts(ports: readonly unknown[]): string {
  if (ports.length === 0) return "<none>";
  return ports.map(record).map((port) => {
    const node = numberOrZero(port["nodePort"]);
    return `${numberOrZero(port["port"])}${node > 0 ? `:${node}` : ""}/${text(port["protocol"])}`;
  }).join(",");
}
