/** HorizontalPodAutoscalers, in both their versions. */
import { firstVersionAutoscaler, storedAutoscaler } from "../autoscalers.ts";
import type { HorizontalPodAutoscaler, V2HorizontalPodAutoscaler } from "../gen/types.ts";
import { dig, items, type Json, numberOrZero, record, text } from "../json_value.ts";
import { firstHorizontalPodAutoscalers, horizontalPodAutoscalers } from "../resources.ts";
import { autoscalerOptions, firstVersionRules } from "../rules/autoscaler.ts";
import { age, nameOf, orElse } from "../table/cells.ts";
import { columns } from "../table/columns.ts";
import { defineKind } from "./kind.ts";

export const horizontalPodAutoscaler = defineKind<V2HorizontalPodAutoscaler>(horizontalPodAutoscalers, {
  example: {
    spec: { scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "d" }, maxReplicas: 3 },
  },
  rules: autoscalerOptions,
  printer: {
    columns: columns("Name", "Reference", "Targets", "MinPods", "MaxPods", "Replicas", "Age"),
    cells: (it, now) => {
      const spec = record(it["spec"]);
      return [
        nameOf(it),
        `${text(dig(spec, "scaleTargetRef", "kind"))}/${text(dig(spec, "scaleTargetRef", "name"))}`,
        targets(it),
        orElse(spec["minReplicas"], "<unset>"),
        numberOrZero(spec["maxReplicas"]),
        numberOrZero(dig(it, "status", "currentReplicas")),
        age(it, now),
      ];
    },
  },
});

/** The autoscaling/v1 view of the same objects. Fields that v1 lacks are carried in annotations. */
export const firstHorizontalPodAutoscaler = defineKind<HorizontalPodAutoscaler>(firstHorizontalPodAutoscalers, {
  example: horizontalPodAutoscaler.example,
  rules: firstVersionRules(horizontalPodAutoscaler.rules),
  storedAs: {
    kind: horizontalPodAutoscaler,
    read: (stored) => firstVersionAutoscaler(stored as V2HorizontalPodAutoscaler),
    write: (served) => storedAutoscaler(served as HorizontalPodAutoscaler),
  },
});

const targetsMax = 2;

/** Formats the current and the target value of each metric, such as `cpu: 30%/80%`. */
function targets(autoscaler: Json): string {
  const specs = items(dig(autoscaler, "spec", "metrics")).map(record);
  if (specs.length === 0) return "<none>";
  const current = items(dig(autoscaler, "status", "currentMetrics")).map(record);
  const list = specs.map((spec, i) => {
    const type = text(spec["type"]);
    const field = type.charAt(0).toLowerCase() + type.slice(1);
    const target = record(dig(spec, field, "target"));
    const now = record(dig(current[i], field, "current"));
    const label = type === "Resource" || type === "ContainerResource" ? `${text(dig(spec, field, "name"))}: ` : "";
    if (target["averageValue"] !== undefined) {
      const average = type === "External" || type === "Object" ? " (avg)" : "";
      return `${label}${orElse(now["averageValue"], "<unknown>")}/${orElse(target["averageValue"], "")}${average}`;
    }
    if (target["averageUtilization"] !== undefined) {
      const used = now["averageUtilization"];
      return `${label}${used === undefined ? "<unknown>" : `${used}%`}/${target["averageUtilization"]}%`;
    }
    return `${label}${orElse(now["value"], "<unknown>")}/${orElse(target["value"], "<auto>")}`;
  });
  const shown = list.slice(0, targetsMax).join(", ");
  return list.length > targetsMax ? `${shown} + ${list.length - targetsMax} more...` : shown;
}
