/** Ingresses and their classes. @see kubernetes pkg/apis/networking/v1/defaults.go, validation */
import type { Ingress, IngressClass } from "../gen/types.ts";
import { asRecord, getPath, items, text } from "../json_value.ts";
import { ingressClasses, ingresses } from "../resources.ts";
import { validateEach, validateLoadBalancerIngress } from "../rules/common.ts";
import { ensureSpec } from "../rules/generic.ts";
import {
  defaultIngressClassAnnotation,
  ingressClassAnnotation,
  validateIngress,
  validateIngressClass,
} from "../rules/ingress.ts";
import { validateImmutable } from "../rules/meta.ts";
import { age, nameOf, textOrPlaceholder, truncatedList } from "../table/cells.ts";
import { columns, type Printer } from "../table/columns.ts";
import { loadBalancerWarnings } from "../warnings/status.ts";
import { defineKind } from "./kind.ts";

export const ingress = defineKind<Ingress>(ingresses, {
  example: { spec: { defaultBackend: { service: { name: "s", port: { number: 80 } } } } },
  warnings: ({ metadata, spec }, old) =>
    old === null && metadata?.annotations?.[ingressClassAnnotation] !== undefined &&
      spec?.ingressClassName === undefined
      ? [`annotation "${ingressClassAnnotation}" is deprecated, please use 'spec.ingressClassName' instead`]
      : [],
  statusWarnings: loadBalancerWarnings,
  rules: {
    generationOf: ["spec"],
    prepareForCreate: (object) => void (object.status = { loadBalancer: {} }),
    check: validateIngress,
    checkStatus: ({ status }, _old, { features }) =>
      validateEach(
        status?.loadBalancer?.ingress,
        "status.loadBalancer.ingress",
        (point, at) => validateLoadBalancerIngress(point, at, features),
      ),
  },
  printer: {
    columns: columns("Name", "Class", "Hosts", "Address", "Ports", "Age"),
    cells: (it, now) => {
      const spec = asRecord(it["spec"]);
      const hosts = items(spec["rules"]).map((rule) => text(getPath(rule, "host"))).filter((host) => host !== "");
      const addresses = items(getPath(it, "status", "loadBalancer", "ingress")).map(asRecord)
        .map((each) => text(each["ip"]) || text(each["hostname"])).filter((address) => address !== "");
      return [
        nameOf(it),
        textOrPlaceholder(spec["ingressClassName"], "<none>"),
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
    checkUpdate: (next, old) => validateImmutable(next.spec?.controller ?? "", old.spec?.controller, "spec.controller"),
    setDefaults(object) {
      const { parameters } = ensureSpec(object);
      if (parameters !== undefined) parameters.scope ??= "Cluster";
    },
  },
  printer: classPrinter(true),
  printerOf: (features) => classPrinter(features.has("ingressClassTableMarksDefault")),
});

function classPrinter(marksDefault: boolean): Printer {
  return {
    columns: columns("Name", "Controller", "Parameters", "Age"),
    cells: (it, now) => {
      const parameters = getPath(it, "spec", "parameters");
      const { kind, apiGroup, name } = asRecord(parameters);
      const of = `${text(kind)}${text(apiGroup) === "" ? "" : `.${text(apiGroup)}`}/${text(name)}`;
      const shown = parameters === undefined ? "<none>" : of;
      const isDefault = getPath(it, "metadata", "annotations", defaultIngressClassAnnotation) === "true";
      const mark = marksDefault && isDefault ? " (default)" : "";
      return [nameOf(it) + mark, text(getPath(it, "spec", "controller")), shown, age(it, now)];
    },
  };
}
