/** Ingresses and their classes. @see kubernetes pkg/apis/networking/v1/defaults.go, validation */
import type { Ingress, IngressClass } from "../gen/types.ts";
import { dig, items, record, text } from "../json_value.ts";
import { ingressClasses, ingresses } from "../resources.ts";
import { eachItem, ingressPointAt } from "../rules/common.ts";
import { specOf } from "../rules/generic.ts";
import {
  defaultIngressClassAnnotation,
  ingressClassAnnotation,
  validateIngress,
  validateIngressClass,
} from "../rules/ingress.ts";
import { immutable } from "../rules/meta.ts";
import { age, nameOf, orElse, truncatedList } from "../table/cells.ts";
import { columns } from "../table/columns.ts";
import { defineKind } from "./kind.ts";

export const ingress = defineKind<Ingress>(ingresses, {
  example: { spec: { defaultBackend: { service: { name: "s", port: { number: 80 } } } } },
  warnings: ({ metadata, spec }, old) =>
    old === null && metadata?.annotations?.[ingressClassAnnotation] !== undefined &&
      spec?.ingressClassName === undefined
      ? [`annotation "${ingressClassAnnotation}" is deprecated, please use 'spec.ingressClassName' instead`]
      : [],
  rules: {
    generationOf: ["spec"],
    prepareForCreate: (object) => void (object.status = { loadBalancer: {} }),
    check: validateIngress,
    checkStatus: ({ status }) => eachItem(status?.loadBalancer?.ingress, "status.loadBalancer.ingress", ingressPointAt),
  },
  printer: {
    columns: columns("Name", "Class", "Hosts", "Address", "Ports", "Age"),
    cells: (it, now) => {
      const spec = record(it["spec"]);
      const hosts = items(spec["rules"]).map((rule) => text(dig(rule, "host"))).filter((host) => host !== "");
      const addresses = items(dig(it, "status", "loadBalancer", "ingress")).map(record)
        .map((each) => text(each["ip"]) || text(each["hostname"])).filter((address) => address !== "");
      return [
        nameOf(it),
        orElse(spec["ingressClassName"], "<none>"),
        truncatedList(hosts, 3, "*"),
        [...new Set(addresses)].sort().join(","),
        items(spec["tls"]).length > 0 ? "80, 443" : "80",
        age(it, now),
      ];
    },
  },
  storedUnder: "ingress",
});

export const ingressClass = defineKind<IngressClass>(ingressClasses, {
  example: { spec: { controller: "example.com/ingress" } },
  rules: {
    generationOf: ["spec"],
    check: validateIngressClass,
    checkUpdate: (next, old) => immutable(next.spec?.controller ?? "", old.spec?.controller, "spec.controller"),
    setDefaults(object) {
      const { parameters } = specOf(object);
      if (parameters !== undefined) parameters.scope ??= "Cluster";
    },
  },
  printer: {
    columns: columns("Name", "Controller", "Parameters", "Age"),
    cells: (it, now) => {
      const parameters = dig(it, "spec", "parameters");
      const { kind, apiGroup, name } = record(parameters);
      const of = `${text(kind)}${text(apiGroup) === "" ? "" : `.${text(apiGroup)}`}/${text(name)}`;
      const shown = parameters === undefined ? "<none>" : of;
      const mark = dig(it, "metadata", "annotations", defaultIngressClassAnnotation) === "true" ? " (default)" : "";
      return [nameOf(it) + mark, text(dig(it, "spec", "controller")), shown, age(it, now)];
    },
  },
});
