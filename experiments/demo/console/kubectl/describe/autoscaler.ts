import type { V2HorizontalPodAutoscaler, V2MetricSpec, V2MetricStatus } from "../../../../../api/gen/types.ts";
import {
  fields,
  header,
  indented,
  labelsAndAnnotations,
  type Lines,
  names,
  notModelled,
  section,
  timeText,
} from "./layout.ts";

export function describeAutoscaler(autoscaler: Partial<V2HorizontalPodAutoscaler>): Lines {
  const { metadata, spec, status } = autoscaler;
  const { kind, name } = spec?.scaleTargetRef ?? {};
  return [
    names(autoscaler),
    labelsAndAnnotations(autoscaler),
    fields({
      CreationTimestamp: timeText(metadata?.creationTimestamp),
      Reference: `${kind}/${name}`,
      Metrics: "( current / target )",
    }),
    indented(spec?.metrics?.map((each, at) => metricLine(each, status?.currentMetrics?.[at]))),
    fields({ "Min replicas": spec?.minReplicas, "Max replicas": spec?.maxReplicas }),
    notModelled(spec, "behavior", "targetCPUUtilizationPercentage"),
    `${kind} pods:\t${status?.currentReplicas ?? 0} current / ${status?.desiredReplicas ?? 0} desired`,
    section(
      "Conditions",
      status?.conditions && [
        header("Type", "Status", "Reason", "Message"),
        status.conditions.map((each) => [each.type, each.status, each.reason, each.message].join("\t")),
      ],
    ),
  ];
}

function metricLine({ resource, type }: V2MetricSpec, status: V2MetricStatus | undefined): string {
  if (resource === undefined) return `(The description of a metric of the type ${type} is not modelled.)`;
  const { name, target } = resource;
  const { averageValue = "<unknown>", averageUtilization } = status?.resource?.current ?? {};
  if (target.averageValue) return `resource ${name} on pods:\t${averageValue} / ${target.averageValue}`;
  const current = averageUtilization === undefined ? "<unknown>" : `${averageUtilization}% (${averageValue})`;
  return `resource ${name} on pods  (as a percentage of request):\t${current} / ${target.averageUtilization}%`;
}
