/** Finds the workloads, Services and budgets of an application, and how they belong together. */
import type {
  Container,
  DaemonSet,
  Deployment,
  HorizontalPodAutoscaler,
  LabelSelector,
  PersistentVolumeClaim,
  PodDisruptionBudget,
  PodTemplateSpec,
  PriorityClass,
  Service,
  ServicePort,
  StatefulSet,
} from "../../../api/gen/types.ts";
import { asRecord, getPath, text } from "../../../api/json_value.ts";
import type { Labels } from "../../../api/labels.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { allContainers, controllerOf } from "../../../api/pods.ts";
import type { ManifestObject } from "../../../cluster/model/mod.ts";
import { LabelIndex } from "../../objects/label_index.ts";
import { isBuiltIn, nameOf, namespaceOf, objectText, ownerNameOf } from "../../objects/objects.ts";
import { standsForAnnotation } from "./custom_workloads.ts";

export type Fields = Readonly<Record<string, unknown>>;

/** An object of the input, with its name in reports and steps, such as `deployment/shop`. */
export interface Named<T extends KubeObject = KubeObject> {
  readonly name: string;
  readonly namespace: string;
  readonly file: string;
  readonly line: number | null;
  readonly object: T;
  /** The object in which a change must be made, if a patch of this one is impossible or would be undone. */
  readonly managedBy?: string | undefined;
}

export interface Budget extends Named<PodDisruptionBudget> {
  /** The workloads whose pods it selects. */
  readonly workloads: readonly Workload[];
}

/** The owner of some pods. One that is known only from its pods has an object without a spec. */
export interface Controller extends Named<Deployment | StatefulSet | DaemonSet> {
  readonly template: PodTemplateSpec;
  /** The labels that all its pods have. */
  readonly labels: Labels;
  readonly priority: number;
  /** It is null for a DaemonSet, and for other pods that belong to their nodes. */
  readonly replicas: number | null;
}

export interface Workload extends Controller {
  readonly services: SurveyedService[];
  readonly budgets: Budget[];
  /** The other workloads that can serve in its place. */
  readonly standbys: Workload[];
  /** The names of its claims and claim templates that only one node can mount. */
  readonly disks: readonly string[];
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
  /** The workloads by the labels of their pods. */
  readonly index: LabelIndex<Workload>;
}

/** Returns the objects of a built-in kind. The cast is safe, because it follows a check of the kind. */
export function namedOfKind<T extends KubeObject>(objects: readonly ManifestObject[], kind: string): Named<T>[] {
  return objects.filter(({ object }) => object.kind === kind && isBuiltIn(object)).map((each) =>
    named(each) as Named<T>
  );
}

export function named({ object, file, line }: ManifestObject): Named {
  const original = object.metadata?.annotations?.[standsForAnnotation];
  const managedBy = original ?? (controllerOf(object.metadata) && ownerNameOf(object));
  return {
    name: original ?? nameOf(object),
    namespace: namespaceOf(object),
    file,
    line: line ?? null,
    object,
    managedBy,
  };
}

/** Returns the Deployments, StatefulSets and DaemonSets, and the ReplicaSets that nothing owns or will adopt. */
export function controllersOf(
  objects: readonly ManifestObject[],
  context: readonly ManifestObject[] = [],
): Controller[] {
  // The kinds share the fields that are read.
  const [deployments = [], ...others] = ["Deployment", "StatefulSet", "DaemonSet"].map((kind) =>
    namedOfKind<Deployment>(objects, kind)
  );
  const orphans = namedOfKind<Deployment>(objects, "ReplicaSet").filter(({ managedBy }) => managedBy === undefined);
  const index = new LabelIndex(orphans, ({ object }) => object.metadata);
  const adopted = new Set(
    deployments.flatMap(({ namespace, object }) => index.select(namespace, object.spec?.selector)),
  );
  const classes = namedOfKind<PriorityClass>([...context, ...objects], "PriorityClass");
  const priorities = new Map(classes.map(({ object }) => [object.metadata?.name, object.value]));
  return [...deployments, ...others.flat(), ...orphans.filter((each) => !adopted.has(each))].map((each) => {
    const { kind, spec: { template = {}, replicas = 1 } = {} } = each.object;
    return {
      ...each,
      template,
      labels: template.metadata?.labels ?? {},
      priority: priorities.get(template.spec?.priorityClassName) ?? 0,
      replicas: kind === "DaemonSet" ? null : replicas,
    };
  });
}

/** @param context further objects whose budgets, claims and autoscalers apply to the workloads */
export function applicationOf(
  objects: readonly ManifestObject[],
  context: readonly ManifestObject[] = [],
  controllers = controllersOf(objects, context),
): Application {
  const all = [...new Map([...context, ...objects].map((each) => [nameOf(each.object), each])).values()];
  const autoscalers = byTarget(namedOfKind<HorizontalPodAutoscaler>(all, "HorizontalPodAutoscaler"));
  const scaledObjects = byTarget(all.filter(({ object }) => object.kind === "ScaledObject").map(named));
  const claims = new Map(
    namedOfKind<PersistentVolumeClaim>(all, "PersistentVolumeClaim").map(({ name, object }) => [name, object]),
  );
  const workloads = controllers.map((each): Workload => {
    const scaled = scaledObjects.get(each.name);
    return {
      ...each,
      services: [],
      budgets: [],
      standbys: [],
      disks: disksOf(each, claims),
      autoscaler: autoscalers.get(each.name),
      scaledObject: scaled &&
        { name: scaled.name, minimum: Number(getPath(scaled.object, "spec", "minReplicaCount")) || 1 },
    };
  });
  const index = new LabelIndex(workloads, (each) => each);
  const budgets = namedOfKind<PodDisruptionBudget>(all, "PodDisruptionBudget")
    .map((each) => ({ ...each, workloads: index.select(each.namespace, each.object.spec?.selector) }));
  const services = namedOfKind<Service>(objects, "Service").flatMap((each) => surveyedService(each, index) ?? []);
  for (const budget of budgets) for (const each of budget.workloads) each.budgets.push(budget);
  for (const service of services) for (const each of service.workloads) each.services.push(service);
  for (const each of workloads) each.standbys.push(...standbysOf(each));
  const own = new Set(objects.map(({ object }) => object));
  return { objects, workloads, services, budgets: budgets.filter(({ object }) => own.has(object)), index };
}

function byTarget<T extends Named>(scalers: readonly T[]): Map<string, T> {
  return new Map(scalers.map((each) => {
    const { kind = "Deployment", name } = asRecord(getPath(each.object, "spec", "scaleTargetRef"));
    return [objectText(text(kind).toLowerCase(), { namespace: each.namespace, name: text(name) }), each];
  }));
}

function disksOf(
  { object, template, namespace }: Controller,
  claims: ReadonlyMap<string, PersistentVolumeClaim>,
): string[] {
  const used = (template.spec?.volumes ?? []).flatMap(({ persistentVolumeClaim: source }) =>
    claims.get(objectText("persistentvolumeclaim", { namespace, name: source?.claimName ?? "" })) ?? []
  );
  // The cast is safe, because the other kinds lack the field.
  return [...(object as StatefulSet).spec?.volumeClaimTemplates ?? [], ...used]
    .filter(({ spec }) => spec?.accessModes?.every((mode) => mode.startsWith("ReadWriteOnce")))
    .map(({ metadata }) => metadata?.name ?? "");
}

/** Returns undefined for a Service that does not choose its own endpoints. */
export function selectorOfService({ spec: { selector = {}, type } = {} }: Service): LabelSelector | undefined {
  return Object.keys(selector).length > 0 && type !== "ExternalName" ? { matchLabels: selector } : undefined;
}

/** Returns the container that declares the target of a Service's port, and the number of that port. */
export function targetOfPort(
  { template }: Pick<Workload, "template">,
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
  return /(metrics?|\b(prom|prometheus|monitoring|monitor|exporter|telemetry))\b/.test(`${name} ${targetPort}`);
}

function surveyedService(service: Named<Service>, index: LabelIndex<Workload>): SurveyedService | undefined {
  const { name, namespace, object } = service;
  const { ports = [], clusterIP, publishNotReadyAddresses = false } = object.spec ?? {};
  const workloads = index.select(namespace, selectorOfService(object)).filter(({ replicas }) => replicas !== 0);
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

/**
 * Returns the other workloads that run the same programs behind each of a workload's Services, as one for each zone does.
 * A StatefulSet's governing Service only names its pods, and one for metrics serves no client.
 */
function standbysOf(workload: Workload): Workload[] {
  const programsOf = ({ template }: Workload) =>
    template.spec?.containers.map(({ image = "" }) => image.replace(/(:[^/]*)?(@.*)?$/, "")).sort().join();
  const isGoverning = ({ isHeadless, object, workloads }: SurveyedService) =>
    isHeadless && workloads.length === 1 && object.metadata?.name === getPath(workload.object, "spec", "serviceName");
  const [first, ...others] = workload.services.filter((each) => !isGoverning(each) && !isMetricsPort(each.port));
  const programs = programsOf(workload);
  return first?.workloads.filter((other) =>
    other !== workload && programsOf(other) === programs && others.every((each) => other.services.includes(each))
  ) ?? [];
}
