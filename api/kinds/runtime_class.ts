import { duplicate } from "../field_errors.ts";
import { text } from "../json_value.ts";
import { validateLabels } from "../labels.ts";
import { runtimeClasses } from "../resources.ts";
import { duplicateDetector, validateDnsLabel, validateEach } from "../rules/common.ts";
import { validateTolerations } from "../rules/placement.ts";
import { validateOverhead } from "../rules/pod_spec.ts";
import { age, nameOf } from "../table/cells.ts";
import { columns } from "../table/columns.ts";
import type { RuntimeClass } from "../gen/types.ts";
import { deprecatedNodeLabelWarnings } from "../warnings/node_labels.ts";
import { defineKind } from "./kind.ts";

export const runtimeClass = defineKind<RuntimeClass>(runtimeClasses, {
  updatesUnconditionally: false,
  createsOnUpdate: true,
  example: { handler: "runc" },
  warnings: ({ scheduling }) =>
    deprecatedNodeLabelWarnings(
      Object.keys(scheduling?.nodeSelector ?? {}),
      (_, said) => `scheduling.nodeSelector: ${said}`,
    ),
  rules: {
    anyFinalizer: true,
    fixed: ["handler"],
    check({ handler, overhead, scheduling }) {
      const isRepeat = duplicateDetector();
      return [
        ...validateDnsLabel(handler, "handler"),
        ...validateOverhead(overhead?.podFixed ?? {}, "overhead"),
        ...validateLabels(scheduling?.nodeSelector, "scheduling.nodeSelector"),
        // Upstream repeats `tolerations` in this path.
        ...validateTolerations(scheduling?.tolerations, "scheduling.tolerations.tolerations"),
        ...validateEach(scheduling?.tolerations, "scheduling.tolerations", (toleration, at) => {
          const { key, operator, value, effect } = toleration;
          return isRepeat(JSON.stringify([key, operator, value, effect])) ? [duplicate(at, toleration)] : [];
        }),
      ];
    },
  },
  printer: {
    columns: columns("Name", "Handler", "Age"),
    cells: (it, now) => [nameOf(it), text(it["handler"]), age(it, now)],
  },
});
