/** States what simulated pods assume about their containers: their hooks and startup probes, and which one listens on a port. */
import type { Service } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { allContainers } from "../../../api/pods.ts";
import { portOwner, preStopLength, probedPort } from "../../../kubelet/portable.ts";
import { type Assumption, assumption } from "../../objects/assumption.ts";
import { namespaceOf, ofKind, type PodPart, podPartOf } from "../../objects/objects.ts";

/** @param cluster the objects among which the Services of `objects` are */
export function containerAssumptionsOf(objects: readonly KubeObject[], cluster = objects): Assumption[] {
  const services = Map.groupBy(ofKind<Service>(cluster, "Service"), namespaceOf);
  return objects.flatMap((object) => {
    const part = podPartOf(object);
    if (part === undefined) return [];
    return [
      ...assumedHooks(object, part),
      ...assumedSidecars(object, part),
      ...assumedPorts(object, part, services.get(namespaceOf(object)) ?? []),
    ];
  });
}

function assumedHooks(object: KubeObject, { pod, path }: PodPart): Assumption[] {
  return (["initContainers", "containers"] as const).flatMap((list) =>
    (pod.spec[list] ?? []).flatMap((container, i) => {
      const { ms, isAssumed } = preStopLength(container);
      const assumed = `The preStop hook is not run. It is taken to last ${ms / 1_000} s, ` +
        "and the container to serve and pass its probes until then.";
      return isAssumed
        ? [assumption("pods-simulated", object, `${path}.${list}[${i}].lifecycle.preStop`, assumed)]
        : [];
    })
  );
}

function assumedSidecars(object: KubeObject, { pod, path }: PodPart): Assumption[] {
  const assumed = "The sidecar's startup probe is taken to pass in time, and not to need a later container.";
  return (pod.spec.initContainers ?? []).flatMap(({ startupProbe }, i) =>
    startupProbe ? assumption("pods-simulated", object, `${path}.initContainers[${i}].startupProbe`, assumed) : []
  );
}

function assumedPorts(object: KubeObject, { pod, path }: PodPart, services: readonly Service[]): Assumption[] {
  const containers = allContainers(pod.spec);
  if (containers.length < 2) return [];
  const targets = services.flatMap(({ spec }) => {
    const selector = Object.entries(spec?.selector ?? {});
    const selects = selector.length > 0 && selector.every(([key, value]) => pod.metadata?.labels?.[key] === value);
    return selects ? spec?.ports ?? [] : [];
  });
  const ports = [
    ...targets.map(({ port, targetPort, protocol }) => ({ port: targetPort || port, protocol })),
    ...containers.map((each) => ({ port: probedPort(each, each.readinessProbe), protocol: "TCP" })),
  ];
  const sentences = ports.flatMap(({ port, protocol }) => {
    const owner = typeof port === "number" ? portOwner(pod, port, protocol) : undefined;
    if (!owner?.isAssumed) return [];
    return `The container ${owner.container.name} is taken to listen on port ${port}. Declare the port in the one container that does.`;
  });
  return [...new Set(sentences)].map((assumed) => assumption("pods-simulated", object, `${path}.containers`, assumed));
}
