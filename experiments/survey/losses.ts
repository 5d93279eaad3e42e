/** Turns an application's manifests into one experiment for each single loss. */
import type { DaemonSet, Deployment, PodTemplateSpec, Service, StatefulSet } from "../../api/gen/types.ts";
import { matchesSelector, selectorFromLabels } from "../../api/labels.ts";
import { type ManifestObject, zoneAt } from "../../cluster/model/mod.ts";
import { namespaceOf, objectText } from "../engine/input/mod.ts";

type Fields = Readonly<Record<string, unknown>>;

export interface Workload {
  /** The name by which steps call it, such as `deployment/shop`. */
  readonly name: string;
  readonly namespace: string;
  readonly file: string;
  readonly object: Deployment | StatefulSet | DaemonSet;
  readonly template: PodTemplateSpec;
}

export interface SurveyedService {
  /** The name of the traffic, such as `service/shop`. */
  readonly name: string;
  /** The Service's item of `traffic`. */
  readonly traffic: Fields;
  readonly file: string;
  readonly isHeadless: boolean;
  /** Whether it has `publishNotReadyAddresses`, and so sends requests to pods whatever their state. */
  readonly publishesUnready: boolean;
  readonly workloads: readonly Workload[];
}

export interface Application {
  readonly objects: readonly ManifestObject[];
  readonly workloads: readonly Workload[];
  /** The Services that have a TCP port and select the pods of a workload. */
  readonly services: readonly SurveyedService[];
}

export interface Loss {
  readonly name: string;
  readonly kind: "node" | "zone" | "control plane" | "drain" | "rollout";
  /** The node, zone or control plane. */
  readonly place: string;
  readonly isInRollout: boolean;
}

export interface Topology {
  readonly controlPlanes: number;
  readonly workers: number;
  readonly zones: number;
}

const requestsPerSecond = 20;

/** Returns the time after which a drain counts as blocked: twice what the slowest pod needs to stop and to start. */
export function drainTimeoutOf(workloads: readonly Workload[]): string {
  const seconds = workloads.map(({ template: { spec } }) => {
    const probes =
      spec?.containers.flatMap(({ startupProbe, readinessProbe }) => [startupProbe ?? {}, readinessProbe ?? {}]) ?? [];
    const delays = probes.map(({ initialDelaySeconds = 0, periodSeconds = 10 }) => initialDelaySeconds + periodSeconds);
    return (spec?.terminationGracePeriodSeconds ?? 30) + Math.max(0, ...delays);
  });
  return `${Math.min(3_600, 2 * Math.max(45, ...seconds))}s`;
}

export function applicationOf(objects: readonly ManifestObject[]): Application {
  const workloads = objects.flatMap(({ object, file }): Workload[] => {
    if (object.apiVersion !== "apps/v1" || !/^(Deployment|StatefulSet|DaemonSet)$/.test(object.kind ?? "")) return [];
    const workload = object as Deployment; // The three kinds share the fields that are read.
    const name = objectText(`${object.kind}`.toLowerCase(), object.metadata);
    return [{ name, namespace: namespaceOf(object), file, object: workload, template: workload.spec?.template ?? {} }];
  });
  const services = objects.filter(({ object }) => object.apiVersion === "v1" && object.kind === "Service")
    .flatMap(({ object, file }) => surveyedService(object as Service, file, workloads) ?? []);
  return { objects, workloads, services };
}

function surveyedService(service: Service, file: string, all: readonly Workload[]): SurveyedService | undefined {
  const { selector, ports = [] } = service.spec ?? {};
  const namespace = namespaceOf(service);
  const port = ports.find(({ protocol = "TCP" }) => protocol === "TCP");
  const workloads = all.filter(({ template, object, ...workload }) =>
    selector !== undefined && workload.namespace === namespace && (object as Deployment).spec?.replicas !== 0 &&
    matchesSelector(selectorFromLabels(selector), template.metadata?.labels)
  );
  if (port === undefined || workloads.length === 0) return undefined;
  const name = objectText("service", service.metadata);
  // A probe of the same port shows that it speaks HTTP, and has a path that must succeed.
  const [path] = workloads.flatMap(({ template }) => template.spec?.containers ?? []).flatMap((container) => {
    const numberOf = (given: unknown) => container.ports?.find((each) => each.name === given)?.containerPort ?? given;
    const get = (container.readinessProbe ?? container.livenessProbe)?.httpGet;
    return get && get.scheme !== "HTTPS" && numberOf(get.port) === numberOf(port.targetPort ?? port.port)
      ? [get.path ?? "/"]
      : [];
  });
  const isHttp = /^http($|-)/.test(port.appProtocol ?? port.name ?? "") || [80, 8080].includes(port.port);
  const traffic = {
    service: service.metadata?.name,
    ...namespace !== "default" && { namespace, name },
    port: port.port,
    ...path !== undefined ? { path: path.replace(/^\/?/, "/") } : !isHttp && { protocol: "tcp" },
    rate: `${requestsPerSecond}rps`,
  };
  const { clusterIP, publishNotReadyAddresses = false } = service.spec ?? {};
  return {
    name,
    traffic,
    file,
    isHeadless: clusterIP === "None",
    publishesUnready: publishNotReadyAddresses,
    workloads,
  };
}

/** Returns the words by which a step names the place of a loss. */
export function targetOf({ kind, place }: Loss): string {
  return kind === "zone" ? `zone=${place}` : place;
}

/** Returns the steps of a loss, with `target` for its place. */
export function lossSteps(
  { kind, isInRollout }: Pick<Loss, "kind" | "isInRollout">,
  target: string,
  workloads: readonly Workload[],
): Fields[] {
  const rolling = workloads.filter(hasRollout);
  const restarts = rolling.map(({ name }) => ({ restart: name }));
  if (kind === "rollout") return [...restarts, ...rolling.map(({ name }) => ({ wait: name, timeout: "30m" }))];
  const loss = kind === "drain" ? { drain: target, timeout: drainTimeoutOf(workloads) } : { kill: target };
  // After a second and a half the first new pods have started, and the last old ones have not left.
  return isInRollout ? [...restarts, { sleep: "1500ms" }, loss, { sleep: "30s" }] : [loss];
}

export function lossesOf({ controlPlanes, workers, zones }: Topology, { workloads }: Application): Loss[] {
  const numbered = (count: number, name: (index: number) => string) => Array.from({ length: count }, (_, i) => name(i));
  const nodes = numbered(workers, (i) => `worker-${i + 1}`);
  const places = [
    ["node", nodes],
    ["zone", numbered(zones > 1 ? zones : 0, (i) => zoneAt({ zones }, i) ?? "")],
    ["control plane", numbered(controlPlanes, (i) => `control-plane-${i}`)],
    ["drain", nodes],
  ] as const;
  const rollout = { name: "rollout", kind: "rollout", place: "", isInRollout: true } as const;
  return [
    rollout,
    ...[false, true].flatMap((isInRollout) =>
      places.flatMap(([kind, names]) =>
        names.map((place) => ({
          name: `${kind === "drain" ? "drain" : "loss"} of ${place}${isInRollout ? " in a rollout" : ""}`,
          kind,
          place,
          isInRollout,
        }))
      )
    ),
  ].filter(({ isInRollout }) => !isInRollout || workloads.some(hasRollout));
}

/** A workload that is paused, partitioned or updated by hand does not finish a rollout by itself. */
export function hasRollout({ object }: Workload): boolean {
  const { type, rollingUpdate } = (object as StatefulSet).spec?.updateStrategy ?? {};
  return type !== "OnDelete" && !rollingUpdate?.partition && (object as Deployment).spec?.paused !== true;
}

/** Whether a loss takes a majority of the control planes, so that nothing reacts to it. */
export function losesQuorum({ kind, place }: Loss, { controlPlanes, zones }: Topology): boolean {
  const inZone = Array.from({ length: controlPlanes }, (_, i) => zoneAt({ zones }, i)).filter((zone) => zone === place);
  return 2 * (kind === "control plane" ? 1 : inZone.length) >= controlPlanes;
}
