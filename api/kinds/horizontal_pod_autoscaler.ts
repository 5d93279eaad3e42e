/** HorizontalPodAutoscalers, in both their versions. */
import { toV1Autoscaler, toV2Autoscaler } from "../autoscalers.ts";
import type { HorizontalPodAutoscaler, V2HorizontalPodAutoscaler } from "../gen/types.ts";
import { asRecord, getPath, items, type Json, numberOrZero, text } from "../json_value.ts";
import { firstHorizontalPodAutoscalers, horizontalPodAutoscalers } from "../resources.ts";
import { autoscalerRuleOptions, autoscalerV1Rules } from "../rules/autoscaler.ts";
import { age, nameOf, textOrPlaceholder } from "../table/cells.ts";
import { columns } from "../table/columns.ts";
import { defineKind } from "./kind.ts";

export const horizontalPodAutoscaler = defineKind<V2HorizontalPodAutoscaler>(horizontalPodAutoscalers, {
  example: {
    spec: { scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "d" }, maxReplicas: 3 },
  },
  rules: autoscalerRuleOptions,
  printer: {
    columns: columns("Name", "Reference", "Targets", "MinPods", "MaxPods", "Replicas", "Age"),
    cells: (it, now) => {
      const spec = asRecord(it["spec"]);
      return [
        nameOf(it),
        `${text(getPath(spec, "scaleTargetRef", "kind"))}/${text(getPath(spec, "scaleTargetRef", "name"))}`,
        targets(it),
        textOrPlaceholder(spec["minReplicas"], "<unset>"),
        numberOrZero(spec["maxReplicas"]),
        numberOrZero(getPath(it, "status", "currentReplicas")),
        age(it, now),
      ];
    },
  },
});

/** The autoscaling/v1 view of the same objects. Fields that v1 lacks are carried in annotations. */
export const horizontalPodAutoscalerV1 = defineKind<HorizontalPodAutoscaler>(firstHorizontalPodAutoscalers, {
  example: horizontalPodAutoscaler.example,
  rules: autoscalerV1Rules(horizontalPodAutoscaler.rules),
  storedAs: {
    kind: horizontalPodAutoscaler,
    read: (stored) => toV1Autoscaler(stored as V2HorizontalPodAutoscaler),
    write: (served) => toV2Autoscaler(served as HorizontalPodAutoscaler),
  },
});

const targetsMax = 2;

/** Formats the current and the target value of each metric, such as `cpu: 30%/80%`. */
function targets(autoscaler: Json): string {
  const specs = items(getPath(autoscaler, "spec", "metrics")).map(asRecord);
  if (specs.length === 0) return "<none>";
  const current = items(getPath(autoscaler, "status", "currentMetrics")).map(asRecord);
  const list = specs.map((spec, i) => {
    const type = text(spec["type"]);
    const field = type.charAt(0).toLowerCase() + type.slice(1);
    const target = asRecord(getPath(spec, field, "target"));
    const now = asRecord(getPath(current[i], field, "current"));
    const label = type === "Resource" || type === "ContainerResource" ? `${text(getPath(spec, field, "name"))}: ` : "";
    if (target["averageValue"] !== undefined) {
      const average = type === "External" || type === "Object" ? " (avg)" : "";
      return `${label}${textOrPlaceholder(now["averageValue"], "<unknown>")}/${
        textOrPlaceholder(target["averageValue"], "")
      }${average}`;
    }
    if (target["averageUtilization"] !== undefined) {
      const used = now["averageUtilization"];
      return `${label}${used === undefined ? "<unknown>" : `${used}%`}/${target["averageUtilization"]}%`;
    }
    return `${label}${textOrPlaceholder(now["value"], "<unknown>")}/${textOrPlaceholder(target["value"], "<auto>")}`;
  });
  const shown = list.slice(0, targetsMax).join(", ");
  return list.length > targetsMax ? `${shown} + ${list.length - targetsMax} more...` : shown;
}
