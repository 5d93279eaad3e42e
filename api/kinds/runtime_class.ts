import { text } from "../json_value.ts";
import { runtimeClasses } from "../resources.ts";
import { age, nameOf } from "../table/cells.ts";
import { columns } from "../table/columns.ts";
import type { RuntimeClass } from "../gen/types.ts";
import { oldNodeLabels } from "../warnings/node_labels.ts";
import { defineKind } from "./kind.ts";

export const runtimeClass = defineKind<RuntimeClass>(runtimeClasses, {
  updatesUnconditionally: false,
  createsOnUpdate: true,
  example: { handler: "runc" },
  warnings: ({ scheduling }) =>
    oldNodeLabels(Object.keys(scheduling?.nodeSelector ?? {}), (_, said) => `scheduling.nodeSelector: ${said}`),
  rules: { fixed: ["handler"] },
  printer: {
    columns: columns("Name", "Handler", "Age"),
    cells: (it, now) => [nameOf(it), text(it["handler"]), age(it, now)],
  },
});
