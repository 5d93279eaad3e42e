import type { Service } from "../../../api/gen/types.ts";
import { objectText } from "../../objects/objects.ts";
import type { ApplicationTraffic } from "../experiment_file/types.ts";

const topologyAnnotations = ["service.kubernetes.io/topology-mode", "service.kubernetes.io/topology-aware-hints"];

interface NodeSetting {
  readonly text: string;
  /** The clients whose requests it affects. */
  readonly via: NonNullable<ApplicationTraffic["via"]>;
}

/** Returns the settings of a Service by which a request's endpoints depend on the node where it arrives. */
export function nodeSettingsOf({ metadata, spec = {} }: Readonly<Service>): NodeSetting[] {
  const internal = [
    ...spec.internalTrafficPolicy === "Local" ? ["internalTrafficPolicy: Local"] : [],
    ...spec.trafficDistribution ? [`trafficDistribution: ${spec.trafficDistribution}`] : [],
    ...topologyAnnotations.filter((key) => /^auto$/i.test(metadata?.annotations?.[key] ?? "")),
  ];
  return [
    ...internal.map((text): NodeSetting => ({ text, via: "nodes" })),
    ...spec.externalTrafficPolicy === "Local"
      ? [{ text: "externalTrafficPolicy: Local", via: "load-balancer" } as const]
      : [],
  ];
}

/** Says which settings of a Service the traffic does not follow, because it does not arrive in the way that they affect. */
export function ignoredSettingsOf(service: Readonly<Service>, { via }: Pick<ApplicationTraffic, "via">): string[] {
  const reasons = {
    "nodes":
      "the requests came from outside the nodes, while a client in a pod may be limited to the endpoints near it",
    "load-balancer": "the requests went to its cluster IP, and through no node port or load balancer",
  };
  return nodeSettingsOf(service).filter((setting) => setting.via !== via).map((setting) =>
    `${objectText("service", service.metadata)} has ${setting.text}, which was not measured: ${reasons[setting.via]}.`
  );
}

const headlessText = " is headless.";

/** @param service such as `service/db` @param ttl the TTL of its DNS answers, as text */
export function headlessNoteOf(service: string, ttl: string): string {
  return `${service}${headlessText} Its clients are taken to cache DNS answers for their TTL of ${ttl}, and no longer.`;
}

/** Returns a note of `headlessNoteOf` without its Service, and any other note as it is. Result files hold notes as text. */
export function withoutHeadlessService(note: string): string {
  const rest = note.replace(/^\S+/, "");
  return rest.startsWith(headlessText) ? rest : note;
}
