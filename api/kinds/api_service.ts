/** Defines APIServices, which map each group version to the server that serves it. */
import { type FieldError, invalid, required } from "../field_errors.ts";
import type { APIService } from "../gen/types.ts";
import { asRecord, getPath, items, text } from "../json_value.ts";
import { dns1035LabelProblems, portNumberProblems } from "../names.ts";
import { apiServices } from "../resources.ts";
import { each, unset, validateDnsSubdomain, validateEach, validateOptionalOneOf } from "../rules/common.ts";
import { pathSegmentNameProblems } from "../rules/schema_rules.ts";
import { age, nameOf, textOrPlaceholder } from "../table/cells.ts";
import { columns } from "../table/columns.ts";
import { formatTime } from "../time.ts";
import { defineKind } from "./kind.ts";

export const localApiServiceCondition = {
  type: "Available",
  status: "True",
  reason: "Local",
  message: "Local APIServices are always available",
};

export const apiService = defineKind<APIService>(apiServices, {
  updatesUnconditionally: false,
  example: {
    metadata: { name: "v1.example.com" },
    spec: {
      group: "example.com",
      version: "v1",
      groupPriorityMinimum: 100,
      versionPriority: 100,
    },
  },
  rules: {
    name: pathSegmentNameProblems,
    anyFinalizer: true,
    checkStatus: ({ status }) =>
      validateEach(
        status?.conditions,
        "status.conditions",
        ({ status }, at) => validateOptionalOneOf(status, `${at}.status`, ["True", "False", "Unknown"]),
      ),
    setDefaults(object) {
      const service = object.spec?.service;
      if (service !== undefined) service.port ??= 443;
    },
    check: (object) => apiServiceErrors(object),
    prepareForCreate(object, context) {
      object.status = object.spec?.service === undefined
        ? { conditions: [{ ...localApiServiceCondition, lastTransitionTime: formatTime(context.now) }] }
        : {};
    },
  },
  printer: {
    columns: columns("Name", "Service", "Available", "Age"),
    cells: (it, now) => {
      const service = getPath(it, "spec", "service");
      const where = service === undefined || service === null
        ? "Local"
        : `${text(getPath(service, "namespace"))}/${text(getPath(service, "name"))}`;
      const available = items(getPath(it, "status", "conditions")).map(asRecord).find((each) =>
        each["type"] === "Available"
      );
      const status = textOrPlaceholder(available?.["status"], "Unknown");
      const reason = text(available?.["reason"]);
      return [nameOf(it), where, status === "True" || reason === "" ? status : `${status} (${reason})`, age(it, now)];
    },
  },
  storedUnder: "apiregistration.k8s.io/apiservices",
});

/** @see kube-aggregator pkg/apis/apiregistration/validation */
function apiServiceErrors({ metadata, spec }: APIService): FieldError[] {
  const errors: FieldError[] = [];
  const { group = "", version = "", service } = spec ?? {};
  const expectedName = `${version}.${group}`;
  for (const field of ["generateName", "name"] as const) {
    const name = metadata?.[field];
    if (unset(name) || name === expectedName || pathSegmentNameProblems(name).length > 0) continue;
    errors.push(invalid(`metadata.${field}`, name, `must be \`spec.version+"."+spec.group\`: "${expectedName}"`));
  }
  if (group === "") {
    const text = "only v1 may have an empty group and it better be legacy kube";
    if (version !== "v1") errors.push(required("spec.group", text));
  } else errors.push(...validateDnsSubdomain(group, "spec.group"));
  errors.push(...each(dns1035LabelProblems(version), "spec.version", version));
  for (const [field, max] of [["groupPriorityMinimum", 20_000], ["versionPriority", 1000]] as const) {
    const value = spec?.[field] ?? 0;
    if (value > 0 && value <= max) continue;
    errors.push(invalid(`spec.${field}`, value, `must be positive and less than ${max}`));
  }
  const bundle = spec?.caBundle ?? "";
  const insecure = spec?.insecureSkipTLSVerify === true;
  if (service === undefined) {
    if (bundle !== "") {
      const text = `${Math.floor(bundle.replace(/=+$/, "").length * 3 / 4)} bytes`;
      errors.push(invalid("spec.caBundle", text, "local APIServices may not have a caBundle"));
    }
    if (insecure) {
      const text = "local APIServices may not have insecureSkipTLSVerify";
      errors.push(invalid("spec.insecureSkipTLSVerify", true, text));
    }
    return errors;
  }
  for (const field of ["namespace", "name"] as const) {
    if (unset(service[field])) errors.push(required(`spec.service.${field}`));
  }
  const port = service.port ?? 443;
  const portProblems = portNumberProblems(port);
  if (portProblems.length > 0) {
    errors.push(invalid("spec.service.port", port, `port is not valid: ${portProblems.join(",")}`));
  }
  if (insecure && bundle !== "") {
    errors.push(invalid("spec.insecureSkipTLSVerify", true, "may not be true if caBundle is present"));
  }
  return errors;
}
