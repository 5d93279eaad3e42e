import type { Container, Pod, PodSpec, PodTemplateSpec, Toleration } from "../../../../../api/gen/types.ts";
import { compareStrings } from "../../../../../api/go_text.ts";
import { isPodTerminal } from "../../../../../api/pods.ts";
import type { KubectlSession } from "../session.ts";
import { containerLines } from "./containers.ts";
import {
  annotationsText,
  controlledBy,
  fields,
  indented,
  labelsAndAnnotations,
  type Lines,
  listed,
  names,
  notModelled,
  pairs,
  section,
  selectorText,
  timeText,
} from "./layout.ts";
import { phaseText, volumeLines } from "./volumes.ts";

export function describePod(pod: Pod, { now }: KubectlSession): Lines {
  const { metadata, spec = { containers: [] }, status = {} } = pod;
  const isEnding = metadata?.deletionTimestamp && !isPodTerminal(pod);
  const containers = (list?: readonly Container[]) =>
    list?.map((each) => section(each.name, containerLines(each, pod)));
  return [
    names(pod),
    fields({
      Priority: spec.priority,
      "Priority Class Name": spec.priorityClassName,
      "Runtime Class Name": spec.runtimeClassName,
      "Service Account": spec.serviceAccountName,
      Node: spec.nodeName ? `${spec.nodeName}/${status.hostIP ?? ""}` : "<none>",
      "Start Time": status.startTime && timeText(status.startTime),
    }),
    labelsAndAnnotations(pod),
    fields({
      Status: isEnding ? phaseText(pod, status.phase, now) : status.phase,
      "Termination Grace Period": isEnding ? `${metadata.deletionGracePeriodSeconds}s` : undefined,
      Reason: status.reason,
      Message: status.message,
      SeccompProfile: spec.securityContext?.seccompProfile?.type,
      LocalhostProfile: spec.securityContext?.seccompProfile?.localhostProfile,
      IP: status.podIP ?? "",
    }),
    section("IPs", status.podIPs?.map(({ ip }) => `IP:\t${ip}`), "<none>"),
    controlledBy(pod),
    fields({ NominatedNodeName: status.nominatedNodeName }),
    section("Init Containers", containers(spec.initContainers)),
    section("Containers", containers(spec.containers)),
    notModelled(spec, "resources", "ephemeralContainers", "readinessGates"),
    section(
      "Conditions",
      status.conditions && ["Type\tStatus", status.conditions.map((each) => `${each.type} \t${each.status} `)],
    ),
    section("Volumes", spec.volumes?.map((each) => section(each.name, volumeLines(each))), "<none>"),
    `QoS Class:\t${status.qosClass}`,
    placementLines(spec),
    spreadLines(spec),
  ];
}

export function templateLines({ metadata, spec = { containers: [] } }: PodTemplateSpec = {}): Lines {
  // In a template, kubectl indents the names of containers and volumes by one space only.
  const named = <T extends { readonly name: string }>(
    title: string,
    list: readonly T[] | undefined,
    linesOf: (item: T) => Lines,
  ) => list && [`${title}:`, list.map((each) => [` ${each.name}:`, indented(linesOf(each))])];
  return section("Pod Template", [
    fields({
      Labels: listed(pairs(metadata?.labels)),
      Annotations: metadata?.annotations && annotationsText(metadata.annotations),
      "Service Account": spec.serviceAccountName,
    }),
    named("Init Containers", spec.initContainers, containerLines),
    named("Containers", spec.containers, containerLines),
    named("Volumes", spec.volumes, volumeLines) ?? "Volumes:\t<none>",
    spreadLines(spec),
    fields({ "Priority Class Name": spec.priorityClassName }),
    placementLines(spec),
  ]);
}

function placementLines({ nodeSelector, tolerations }: PodSpec): Lines {
  const sorted = tolerations?.toSorted((a, b) => compareStrings(a.key ?? "", b.key ?? ""));
  return fields({ "Node-Selectors": listed(pairs(nodeSelector)), Tolerations: listed(sorted?.map(tolerationText)) });
}

export function tolerationText({ key = "", value, effect, operator, tolerationSeconds }: Toleration): string {
  const taint = `${key}${value ? `=${value}` : ""}${effect ? `:${effect}` : ""}`;
  return [taint, operator === "Exists" && "op=Exists", tolerationSeconds !== undefined && `for ${tolerationSeconds}s`]
    .filter(Boolean).join(" ");
}

function spreadLines({ topologySpreadConstraints }: PodSpec): Lines {
  const texts = topologySpreadConstraints?.map(({ topologyKey, whenUnsatisfiable, maxSkew, labelSelector }) =>
    `${topologyKey}:${whenUnsatisfiable} when max skew ${maxSkew} is exceeded${
      labelSelector ? ` for selector ${selectorText(labelSelector)}` : ""
    }`
  );
  return texts && `Topology Spread Constraints:\t${listed(texts.sort())}`;
}
