/** Finds the workloads, Services and budgets of an application, and how they belong together. */
import type {
  Container,
  DaemonSet,
  Deployment,
  HorizontalPodAutoscaler,
  PodDisruptionBudget,
  PodTemplateSpec,
  Service,
  ServicePort,
  StatefulSet,
} from "../../api/gen/types.ts";
import { scaledValue } from "../../api/int_or_string.ts";
import { asRecord, getPath, text } from "../../api/json_value.ts";
import { matchesLabelSelector } from "../../api/labels.ts";
import type { KubeObject } from "../../api/meta.ts";
import { allContainers } from "../../api/pods.ts";
import type { ManifestObject } from "../../cluster/model/mod.ts";
import { nameOf, namespaceOf, objectText } from "../engine/input/portable.ts";
import { groupOf, isBuiltIn } from "../engine/input/objects.ts";

export type Fields = Readonly<Record<string, unknown>>;

/** An object of the input, with its name in reports and steps, such as `deployment/shop`. */
export interface Named<T extends KubeObject = KubeObject> {
  readonly name: string;
  readonly namespace: string;
  readonly file: string;
  readonly line: number | null;
  readonly object: T;
}

export type Budget = Named<PodDisruptionBudget>;

export interface Workload extends Named<Deployment | StatefulSet | DaemonSet> {
  readonly template: PodTemplateSpec;
  /** It is null for a DaemonSet. */
  readonly replicas: number | null;
  readonly budgets: readonly Budget[];
  readonly autoscaler: Named<HorizontalPodAutoscaler> | undefined;
  /** The ScaledObject of which KEDA makes its autoscaler. */
  readonly scaledObject: { readonly name: string; readonly minimum: number } | undefined;
}

export interface SurveyedService extends Named<Service> {
  /** The port that gets the traffic, and the Service's item of `traffic`. */
  readonly port: ServicePort;
  readonly traffic: Fields;
  readonly isHeadless: boolean;
  /** Whether it has `publishNotReadyAddresses`, and so sends requests to pods whatever their state. */
  readonly publishesUnready: boolean;
  readonly workloads: readonly Workload[];
}

export interface Application {
  readonly objects: readonly ManifestObject[];
  readonly workloads: readonly Workload[];
  /** The Services that have a port and select the pods of a workload. */
  readonly services: readonly SurveyedService[];
  readonly budgets: readonly Budget[];
}

export const quorumAnnotation = "sauropod.dev/quorum";

/** The custom resources of these groups configure other programs, and bring no pods. */
const podlessGroups =
  /(^|\.)(cert-manager\.io|external-secrets\.io|istio\.io|traefik\.io|k8s\.io|cilium\.io|keda\.sh|bitnami\.com)$/;
const podlessKinds = /^(ServiceMonitor|PodMonitor|PrometheusRule|BackendConfig|FrontendConfig|Route)$/;

/** Whether an object is a custom resource whose operator may create pods for it. */
export function mayBringPods(object: KubeObject): boolean {
  return !isBuiltIn(object) && !podlessGroups.test(groupOf(object)) && !podlessKinds.test(object.kind ?? "");
}

/** Returns the objects of a built-in kind. The cast is safe, because it follows a check of the kind. */
export function namedOfKind<T extends KubeObject>(objects: readonly ManifestObject[], kind: string): Named<T>[] {
  return objects.filter(({ object }) => object.kind === kind && isBuiltIn(object)).map((each) =>
    named(each) as Named<T>
  );
}

export function named({ object, file, line }: ManifestObject): Named {
  return { name: nameOf(object), namespace: namespaceOf(object), file, line: line ?? null, object };
}

/** @param context further objects whose budgets and autoscalers apply to the workloads */
export function applicationOf(
  objects: readonly ManifestObject[],
  context: readonly ManifestObject[] = [],
): Application {
  const all = [...new Map([...context, ...objects].map((each) => [nameOf(each.object), each])).values()];
  const budgets = inNamespaces(namedOfKind<PodDisruptionBudget>(all, "PodDisruptionBudget"));
  const autoscalers = inNamespaces(namedOfKind<HorizontalPodAutoscaler>(all, "HorizontalPodAutoscaler"));
  const scaledObjects = new Map(
    all.filter(({ object }) => object.kind === "ScaledObject").map(({ object }) => {
      const { kind = "Deployment", name } = asRecord(getPath(object, "spec", "scaleTargetRef"));
      const target = objectText(text(kind).toLowerCase(), { namespace: namespaceOf(object), name: text(name) });
      return [target, { name: nameOf(object), minimum: Number(getPath(object, "spec", "minReplicaCount")) || 1 }];
    }),
  );
  // The kinds share the fields that are read.
  const controllers = ["Deployment", "StatefulSet", "DaemonSet"].flatMap((kind) =>
    namedOfKind<Deployment>(objects, kind)
  );
  const deployments = inNamespaces(controllers.filter(({ object }) => object.kind === "Deployment"));
  const replicaSets = namedOfKind<Deployment>(objects, "ReplicaSet").filter(({ namespace, object }) =>
    !deployments(namespace).some((each) => selects(each.object.spec?.selector, object.spec?.template))
  );
  const workloads = [...controllers, ...replicaSets].map((each): Workload => {
    const { namespace, object: { kind, metadata, spec } } = each;
    return {
      ...each,
      template: spec?.template ?? {},
      replicas: kind === "DaemonSet" ? null : spec?.replicas ?? 1,
      budgets: budgets(namespace).filter(({ object }) => selects(object.spec?.selector, spec?.template)),
      scaledObject: scaledObjects.get(each.name),
      autoscaler: autoscalers(namespace).find(({ object }) =>
        object.spec?.scaleTargetRef.kind === kind && object.spec?.scaleTargetRef.name === metadata?.name
      ),
    };
  });
  const running = inNamespaces(workloads.filter(({ replicas }) => replicas !== 0));
  return {
    objects,
    workloads,
    services: namedOfKind<Service>(objects, "Service").flatMap((each) =>
      surveyedService(each, running(each.namespace)) ?? []
    ),
    budgets: namedOfKind<PodDisruptionBudget>(objects, "PodDisruptionBudget"),
  };
}

export function inNamespaces<T extends { readonly namespace: string }>(list: readonly T[]): (namespace: string) => T[] {
  const groups = Map.groupBy(list, ({ namespace }) => namespace);
  return (namespace) => groups.get(namespace) ?? [];
}

function selects(selector: Parameters<typeof matchesLabelSelector>[0], template: PodTemplateSpec | undefined): boolean {
  return matchesLabelSelector(selector, template?.metadata?.labels);
}

/** Whether a Service has a selector, and that matches these labels. */
export function serviceSelects({ spec }: Service, labels: Readonly<Record<string, string>> | undefined): boolean {
  const matchLabels = spec?.selector ?? {};
  return Object.keys(matchLabels).length > 0 && spec?.type !== "ExternalName" &&
    matchesLabelSelector({ matchLabels }, labels);
}

/** Returns the container that declares the target of a Service's port, and the number of that port. */
export function targetOfPort(
  { template }: Workload,
  { port, targetPort = port, protocol = "TCP" }: ServicePort,
): { readonly container: Container; readonly number: number } | undefined {
  for (const container of allContainers(template.spec)) {
    const found = container.ports?.find((each) =>
      (each.name === targetPort || each.containerPort === targetPort) && (each.protocol ?? "TCP") === protocol
    );
    if (found !== undefined) return { container, number: found.containerPort };
  }
  return undefined;
}

/** Whether a port is only scraped, so that a failed request costs a sample at most. */
export function isMetricsPort({ name = "", targetPort = "" }: ServicePort): boolean {
  return /metric|prom|monitor|exporter|telemetry/i.test(`${name} ${targetPort}`);
}

function surveyedService(service: Named<Service>, candidates: readonly Workload[]): SurveyedService | undefined {
  const { name, namespace, object } = service;
  const { ports = [], clusterIP, publishNotReadyAddresses = false } = object.spec ?? {};
  const workloads = candidates.filter(({ template }) => serviceSelects(object, template.metadata?.labels));
  // A named port that no container has gets no endpoints.
  const usable = ports.filter((port) =>
    typeof port.targetPort !== "string" || workloads.some((each) => targetOfPort(each, port) !== undefined)
  );
  const rank = (port: ServicePort) => 2 * Number(isMetricsPort(port)) + Number((port.protocol ?? "TCP") !== "TCP");
  const [port] = usable.toSorted((a, b) => rank(a) - rank(b));
  if (port === undefined || workloads.length === 0) return undefined;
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
    service: object.metadata?.name,
    ...namespace !== "default" && { namespace, name },
    port: port.port,
    ...path !== undefined ? { path: path.replace(/^\/?/, "/") } : !isHttp && { protocol: "tcp" },
  };
  return {
    ...service,
    port,
    traffic,
    isHeadless: clusterIP === "None",
    publishesUnready: publishNotReadyAddresses,
    workloads,
  };
}

/** Returns how many of a workload's replicas a budget keeps. */
export function keptBy({ object: { spec } }: Budget, replicas: number): number {
  if (spec?.minAvailable !== undefined) return scaledValue(spec.minAvailable, replicas, "up") ?? 0;
  return Math.max(0, replicas - (scaledValue(spec?.maxUnavailable ?? replicas, replicas, "up") ?? 0));
}

export function majorityOf(replicas: number): number {
  return Math.floor(replicas / 2) + 1;
}

export function declaredQuorumOf({ object, template }: Workload): string | undefined {
  return { ...template.metadata?.annotations, ...object.metadata?.annotations }[quorumAnnotation]?.trim().toLowerCase();
}

/** Returns why a workload is taken to need a majority of its replicas, or undefined if it does not. */
export function whyQuorum(workload: Workload): string | undefined {
  const { object, replicas, budgets } = workload;
  const declared = declaredQuorumOf(workload);
  if (replicas === null || replicas < 2) return undefined;
  if (declared !== undefined) return declared === "true" ? `its annotation ${quorumAnnotation}` : undefined;
  // A majority of an even number tolerates no more than that of one replica fewer, so quorums are odd.
  if (object.kind !== "StatefulSet" || replicas % 2 === 0) return undefined;
  const budget = budgets.find((each) => keptBy(each, replicas) >= majorityOf(replicas));
  return budget && `${budget.name}, which keeps a majority`;
}

/** A workload that is paused, partitioned or updated by hand does not finish a rollout by itself. */
export function hasRollout({ object }: Workload): boolean {
  const { type, rollingUpdate } = (object as StatefulSet).spec?.updateStrategy ?? {};
  return object.kind !== "ReplicaSet" && type !== "OnDelete" && !rollingUpdate?.partition &&
    (object as Deployment).spec?.paused !== true;
}

/** Whether a workload's selector matches a pod, or the template of a ReplicaSet. */
export function owns(
  { namespace, object }: Workload,
  pod: { readonly namespace?: string; readonly labels?: Readonly<Record<string, string>> } | undefined,
): boolean {
  return (pod?.namespace ?? "default") === namespace && matchesLabelSelector(object.spec?.selector, pod?.labels);
}

/** Returns the claims of a workload that only one node can mount: its own templates, and those that it names. */
export function diskClaimsOf({ object, template, namespace }: Workload, claims: readonly Named[]): string[] {
  const isDisk = ({ spec }: { readonly spec?: { readonly accessModes?: readonly string[] } }) =>
    spec?.accessModes?.every((mode) => mode.startsWith("ReadWriteOnce"));
  const names = new Set(template.spec?.volumes?.map((each) => each.persistentVolumeClaim?.claimName));
  const used = claims.filter((each) => each.namespace === namespace && names.has(each.object.metadata?.name));
  // The casts are safe, because the other kinds lack the field, and a claim has its template's fields.
  const templates = (object as StatefulSet).spec?.volumeClaimTemplates ?? [];
  return [...templates, ...used.map((each) => each.object as typeof templates[number])].filter(isDisk)
    .map(({ metadata }) => metadata?.name ?? "");
}

/** Returns the other workloads that run the same programs behind each of a workload's Services, as one for each zone does. */
export function standbysOf(workload: Workload, services: readonly SurveyedService[]): Workload[] {
  const programsOf = ({ template }: Workload) =>
    template.spec?.containers.map(({ image = "" }) => image.replace(/(:[^/]*)?(@.*)?$/, "")).sort().join();
  const [first, ...others] = services.filter(({ workloads }) => workloads.includes(workload));
  return first?.workloads.filter((other) =>
    other !== workload && programsOf(other) === programsOf(workload) &&
    others.every(({ workloads }) => workloads.includes(other))
  ) ?? [];
}
