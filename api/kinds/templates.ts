/** This module defines the kinds that store a workload's template as an object of its own. */
import { required } from "../field_errors.ts";
import type { ControllerRevision, PodTemplate } from "../gen/types.ts";
import { asRecord, getPath, isRecord, items, numberOrZero, text } from "../json_value.ts";
import { controllerRevisions, podTemplates } from "../resources.ts";
import { validateNonNegative } from "../rules/common.ts";
import { setPodTemplateDefaults } from "../rules/pod_defaults.ts";
import { validatePodTemplate } from "../rules/pod_spec.ts";
import { age, nameOf, selectorText, templateContainers } from "../table/cells.ts";
import { columns } from "../table/columns.ts";
import { template } from "./examples.ts";
import { templateWarnings } from "../warnings/pod.ts";
import { isNewGeneration } from "../warnings/common.ts";
import { defineKind } from "./kind.ts";

export const podTemplate = defineKind<PodTemplate>(podTemplates, {
  returnsDeleted: true,
  example: { template },
  warnings: (next, old) => isNewGeneration(next, old) ? templateWarnings(next.template, "template") : [],
  rules: {
    anyGenerateName: true,
    generationOf: ["template"],
    setDefaults: (object) => setPodTemplateDefaults(object.template),
    check: ({ template = {} }, _old, { features }) => validatePodTemplate(template, "template", features),
  },
  printer: {
    columns: columns("Name", "Containers", "Images", "Pod Labels"),
    cells: (it) => {
      const { names, images } = templateContainers({ spec: it });
      return [nameOf(it), names, images, selectorText(getPath(it, "template", "metadata", "labels"))];
    },
  },
});

/** A past revision of a DaemonSet's or StatefulSet's template. */
export const controllerRevision = defineKind<ControllerRevision>(controllerRevisions, {
  example: { revision: 1, data: { a: 1 } },
  rules: {
    fixed: ["data"],
    check: ({ revision, data }, old) => [
      ...validateNonNegative(revision, "revision"),
      ...old !== undefined || isRecord(data)
        ? []
        : [required("data", data === undefined ? "data is mandatory" : "data must be a valid JSON object")],
    ],
  },
  printer: {
    columns: columns("Name", "Controller", "Revision", "Age"),
    cells: (it, now) => {
      const owner = items(getPath(it, "metadata", "ownerReferences")).map(asRecord).find((each) =>
        each["controller"] === true
      );
      const [group, version] = text(owner?.["apiVersion"]).split("/");
      const kind = text(owner?.["kind"]).toLowerCase();
      const controller = owner === undefined
        ? "<none>"
        : `${kind}${version === undefined ? "" : `.${group}`}/${text(owner["name"])}`;
      return [nameOf(it), controller, numberOrZero(it["revision"]), age(it, now)];
    },
  },
});
