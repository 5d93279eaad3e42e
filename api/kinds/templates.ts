/** What workloads are made from, kept for itself. */
import type { PodTemplate } from "../gen/types.ts";
import { dig, items, record, text, whole } from "../json_value.ts";
import { controllerRevisions, podTemplates } from "../resources.ts";
import { defaultPodTemplate } from "../rules/pod_defaults.ts";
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
    generationOf: ["template"],
    setDefaults: (object) => defaultPodTemplate(object.template),
  },
  printer: {
    columns: columns("Name", "Containers", "Images", "Pod Labels"),
    cells: (it) => {
      const { names, images } = templateContainers({ spec: it });
      return [nameOf(it), names, images, selectorText(dig(it, "template", "metadata", "labels"))];
    },
  },
});

/** A template that a DaemonSet or StatefulSet had. */
export const controllerRevision = defineKind(controllerRevisions, {
  example: { revision: 1, data: { a: 1 } },
  rules: { fixed: ["data"] },
  printer: {
    columns: columns("Name", "Controller", "Revision#", "Age"),
    cells: (it, now) => {
      const owner = items(dig(it, "metadata", "ownerReferences")).map(record).find((each) =>
        each["controller"] === true
      );
      const [group, version] = text(owner?.["apiVersion"]).split("/");
      const kind = text(owner?.["kind"]).toLowerCase();
      const controller = owner === undefined
        ? "<none>"
        : `${kind}${version === undefined ? "" : `.${group}`}/${text(owner["name"])}`;
      return [nameOf(it), controller, whole(it["revision"]), age(it, now)];
    },
  },
});
