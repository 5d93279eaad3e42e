import type { Service } from "../../../api/gen/types.ts";
import { objectText } from "../input/objects.ts";

const topologyAnnotations = ["service.kubernetes.io/topology-mode", "service.kubernetes.io/topology-aware-hints"];

/** Says which settings of a Service the traffic does not follow, because it comes from no node and no zone. */
export function ignoredSettingsOf({ metadata, spec = {} }: Readonly<Service>): string[] {
  const name = objectText("service", metadata);
  const local = [
    ...spec.internalTrafficPolicy === "Local" ? ["internalTrafficPolicy: Local"] : [],
    ...spec.trafficDistribution ? [`trafficDistribution: ${spec.trafficDistribution}`] : [],
    ...topologyAnnotations.filter((key) => /^auto$/i.test(metadata?.annotations?.[key] ?? "")),
  ];
  return [
    ...local.map((setting) =>
      `${name} has ${setting}, which was not measured: the requests came from outside the nodes, while a client in a ` +
      "pod may be limited to the endpoints near it."
    ),
    ...spec.externalTrafficPolicy === "Local"
      ? [
        `${name} has externalTrafficPolicy: Local, which was not measured: the requests went to its cluster IP, and ` +
        "through no node port or load balancer.",
      ]
      : [],
  ];
}
