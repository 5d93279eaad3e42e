/** Takes the pods and nodes of a benchmark from ordinary manifests. */
import type { Container, Node, Pod, PodSpec, PriorityClass, Service } from "../../../api/gen/types.ts";
import { asRecord, clone, getPath, items } from "../../../api/json_value.ts";
import { SelectorError } from "../../../api/labels.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { betaPlatformLabels } from "../../../api/node_selector.ts";
import { controllerOf, isMirrorPod, mirrorAnnotation } from "../../../api/pods.ts";
import { QuantityError } from "../../../api/quantity.ts";
import { setPodDefaults } from "../../../api/rules/pod_defaults.ts";
import { omitUndefined } from "../../../base/objects.ts";
import { ValueError } from "../../../base/values/mod.ts";
import { targetNode } from "../../../controllers/core/daemon_pods.ts";
import { allocatableOf, podInfo } from "../../../scheduler/core/node_info.ts";
import { ofKind } from "../../objects/objects.ts";
import { Owners, selectorHolder, selectorOf } from "../../objects/owners.ts";
import { cappedSystemPriorities, classesOfPods, defaultClassOf } from "../../objects/priority_classes.ts";
import { defaultNode, gpuMilliIn, gpuMilliResource, hostLabel } from "../../objects/shapes.ts";
import { replicasOf } from "../../objects/workloads.ts";
import { gangSystemOf } from "../record_gangs.ts";
import { tasksOf } from "./task_jobs.ts";
import { type DrawnGang, type GangMember, kueueJobNameOf, TemplateGangs, withGangs } from "./template_gangs.ts";

/** YAML reads `cpu: 2` as a number, and the scheduler expects the API's strings. */
function quantities(value: unknown): Record<string, string> {
  return Object.fromEntries(Object.entries(asRecord(value)).map(([name, amount]) => [name, String(amount)]));
}

function checked<T>(what: string, object: T, read: (object: T) => unknown): T {
  try {
    read(object);
    return object;
  } catch (cause) {
    if (!(cause instanceof QuantityError || cause instanceof SelectorError || cause instanceof TypeError)) throw cause;
    throw new ValueError(`${what} is invalid: ${cause.message}`);
  }
}

/**
 * Applies the API's defaults, by which a limit is also the request, and a port on the host's network is a host port.
 * A pod that names no scheduler is left to the one under test. @throws ValueError
 */
export function withDefaults(pod: Pod): Pod {
  const { spec } = pod;
  if (spec === undefined || items(spec.containers).length === 0) throw new ValueError("a pod has no container");
  const withStrings = ({ resources, ...container }: Container): Container => ({
    ...container,
    resources: { ...resources, limits: quantities(resources?.limits), requests: quantities(resources?.requests) },
  });
  const initContainers = spec.initContainers?.map(withStrings);
  const copy = clone({
    ...spec,
    containers: spec.containers.map(withStrings),
    ...initContainers && { initContainers },
  });
  return checked("a pod", { ...pod, spec: copy }, (defaulted) => {
    setPodDefaults(defaulted);
    if (spec.schedulerName === undefined) delete copy.schedulerName;
    podInfo(defaulted);
  });
}

/** Returns a Ready node with all that a scheduler may read of a manifest, but for its addresses. @throws ValueError */
export function nodeFrom({ metadata: { name, labels, annotations } = {}, spec, status }: Node): Node {
  const given = quantities(status?.allocatable ?? status?.capacity);
  if (!name || Object.keys(given).length === 0) throw new ValueError("a Node needs a name and status.allocatable");
  const { taints, unschedulable, providerID } = spec ?? {};
  const { images, nodeInfo } = status ?? {};
  const nodeWith = (allocatable: Record<string, string>): Node => ({
    ...defaultNode,
    metadata: {
      name,
      labels: { [hostLabel]: name, ...labels, ...betaPlatformLabels(labels) },
      ...annotations && { annotations },
    },
    spec: omitUndefined({ taints, unschedulable, providerID }),
    status: { ...defaultNode.status, ...omitUndefined({ images, nodeInfo }), capacity: allocatable, allocatable },
  });
  const plain = checked(`Node ${name}`, nodeWith({ pods: "110", ...given }), allocatableOf);
  // No real node advertises the thousandths of GPUs that the pods of traces and of `--requests` ask for.
  const gpuMilli = gpuMilliIn(allocatableOf(plain).extended);
  return gpuMilli === 0 ? plain : nodeWith({ [gpuMilliResource]: `${gpuMilli}`, ...plain.status?.allocatable });
}

export interface PodTemplate extends DrawnGang {
  /** The name of its object, after which the report names its pods. */
  readonly name: string;
  readonly pod: Pod;
  /** It is at least 1. */
  readonly replicas: number;
}

export interface ManifestParts {
  /** The templates from which pods are drawn. */
  readonly templates: readonly PodTemplate[];
  /** The templates of DaemonSets. */
  readonly daemons: readonly PodTemplate[];
  /** The static pods and the pods of DaemonSets that the file lacks, by the name of their node. */
  readonly podsByNode: ReadonlyMap<string, readonly PodTemplate[]>;
  /** The namespaces, owners and Services by which the scheduler relates the pods to each other. */
  readonly context: readonly KubeObject[];
  readonly nodes: readonly Node[];
  readonly ignoredKinds: readonly string[];
  /** The names of the templates that have lost their claims of volumes or devices. */
  readonly withoutClaims: readonly string[];
  /** The sentences about gangs that cannot be drawn as they are written. */
  readonly gangNotes: readonly string[];
}

/** Returns a template's priority and preemption policy, as admission sets them. @throws ValueError */
function priorityOf(
  { priorityClassName: name, priority, preemptionPolicy }: PodSpec,
  classes: readonly PriorityClass[],
): Partial<PodSpec> {
  const found = name === undefined ? defaultClassOf(classes) : classes.find((each) => each.metadata?.name === name);
  const value = Object.entries(cappedSystemPriorities).find(([each]) => each === name)?.[1] ?? found?.value ?? priority;
  if (name !== undefined && typeof value !== "number") throw new ValueError(`PriorityClass ${name} is not in the file`);
  return omitUndefined({ priority: value, preemptionPolicy: found?.preemptionPolicy ?? preemptionPolicy });
}

/** Returns the pod or the pod template of an object. The cast is safe, because `withDefaults` checks what is read. */
function templateOf(object: KubeObject): Pod | undefined {
  const workload = getPath(object, "spec", "jobTemplate") ?? object;
  const template = (object.kind === "Pod" ? object : getPath(workload, "spec", "template")) as Pod | undefined;
  return template?.spec === undefined ? undefined : template;
}

/**
 * Returns the objects for which an ancestor's template stands: a cluster's dump has a Deployment, its ReplicaSets and
 * their pods, which must count once. A Pod stands only for itself, also if it owns others, as Spark's driver does.
 */
function representedByAncestors(objects: readonly KubeObject[], owners: Owners): Set<KubeObject> {
  const references = objects.flatMap((object) =>
    items(object.metadata?.ownerReferences).map((owner) => ({ object, owner }))
  );
  const byOwner = Map.groupBy(references, ({ owner }) => getPath(owner, "uid"));
  const ownedBy = ({ metadata }: KubeObject) => byOwner.get(metadata?.uid ?? "")?.map(({ object }) => object) ?? [];
  const workloads = new Set(objects.filter((each) => each.kind !== "Pod" && templateOf(each) !== undefined));
  // A dump without ReplicaSets has no chain of UIDs from a Deployment to its pods.
  const ownedByName = objects.filter((each) =>
    each.kind === "Pod" && workloads.has(owners.of(each as Pod).object ?? {})
  );
  const represented = new Set([...[...workloads].flatMap(ownedBy), ...ownedByName]);
  // The loop also visits what it adds.
  for (const object of represented) for (const each of ownedBy(object)) represented.add(each);
  return represented;
}

/** A drawn copy of a static pod is an ordinary pod, which only this owner tells from the workload. */
const nodeReference = { apiVersion: "v1", kind: "Node", name: "node", uid: "node", controller: true };

/** Returns the pod that is drawn from a template, without what the benchmark's cluster lacks. @throws ValueError */
function drawnPod(object: KubeObject, template: Pod, classes: readonly PriorityClass[]): Pod {
  const given = template.spec ?? { containers: [] };
  const spec = { ...given, ...priorityOf(given, classes), terminationGracePeriodSeconds: 0 };
  // These fields name objects that the benchmark's cluster lacks, or would keep the pod from the scheduler under test.
  for (const field of ["nodeName", "serviceAccountName", "serviceAccount", "priorityClassName"] as const) {
    delete spec[field];
  }
  delete spec.ephemeralContainers;
  if (spec.schedulerName === "default-scheduler") delete spec.schedulerName;
  if (hasClaims(template)) {
    delete spec.resourceClaims;
    spec.volumes = (spec.volumes ?? []).map((volume) =>
      volume.persistentVolumeClaim ?? volume.ephemeral ? { name: volume.name, emptyDir: {} } : volume
    );
  }
  const { labels = {}, annotations: { [mirrorAnnotation]: _mirror, ...annotations } = {} } = template.metadata ?? {};
  const { namespace = "default", name = "", uid = name } = object.metadata ?? {};
  const ownerKind = object.kind === "Deployment" ? "ReplicaSet" : object.kind ?? "";
  const apiVersion = ownerKind === "ReplicationController" ? "v1" : "apps/v1";
  const owner = /^(ReplicaSet|ReplicationController|StatefulSet|DaemonSet)$/.test(ownerKind)
    ? { apiVersion, kind: ownerKind, name, uid, controller: true }
    : object.kind === "Pod" && (controllerOf(object.metadata) ?? (isMirrorPod(template) && nodeReference));
  const metadata = { namespace, labels, annotations, ...owner && { ownerReferences: [owner] } };
  const pod = withDefaults({ apiVersion: "v1", kind: "Pod", metadata, spec });
  // A StatefulSet's template mounts volumes that only its pods have.
  for (const claim of items(getPath(object, "spec", "volumeClaimTemplates"))) {
    const volume = { name: String(getPath(claim, "metadata", "name")), emptyDir: {} };
    if (pod.spec) pod.spec.volumes = [...pod.spec.volumes?.filter((each) => each.name !== volume.name) ?? [], volume];
  }
  for (const { resources } of [...pod.spec?.containers ?? [], ...pod.spec?.initContainers ?? []]) {
    delete resources?.claims;
  }
  return pod;
}

function hasClaims({ spec }: Pod): boolean {
  return spec?.resourceClaims !== undefined ||
    (spec?.volumes ?? []).some((volume) => (volume.persistentVolumeClaim ?? volume.ephemeral) !== undefined);
}

/** Returns the owners of the drawn pods, and the file's namespaces and Services, each with only what selects pods. */
function contextOf(objects: readonly KubeObject[], pods: readonly Pod[], owners: Owners): KubeObject[] {
  const holders = new Map<string, KubeObject>();
  const withoutSelector: Pod[] = [];
  for (const pod of pods) {
    const { namespace = "default", labels = {} } = pod.metadata ?? {};
    const { kind = "", name = "" } = controllerOf(pod.metadata) ?? {};
    if (!/^(ReplicaSet|ReplicationController|StatefulSet)$/.test(kind) || Object.keys(labels).length === 0) continue;
    const selector = selectorOf(owners.get(kind, namespace, name) ?? owners.get("Deployment", namespace, name));
    if (selector === undefined) withoutSelector.push(pod);
    else holders.set(`${kind} ${namespace}/${name}`, selectorHolder(kind, { namespace, name }, selector, labels));
  }
  const namespaces = objects.filter(({ kind }) => kind === "Namespace").map(({ metadata }) => ({
    apiVersion: "v1",
    kind: "Namespace",
    metadata: { name: metadata?.name ?? "", labels: metadata?.labels ?? {} },
  }));
  const services = objects.filter(({ apiVersion, kind }) => apiVersion === "v1" && kind === "Service")
    .flatMap(({ metadata: { namespace = "default", name = "" } = {}, spec: { selector } = {} }: Service) =>
      selector === undefined
        ? []
        : { apiVersion: "v1", kind: "Service", metadata: { namespace, name }, spec: { clusterIP: "None", selector } }
    );
  return [...namespaces, ...services, ...holders.values(), ...new Owners([]).standInsFor(withoutSelector)];
}

/** The casts are safe, because `priorityOf` and `nodeFrom` check what the scheduler reads. @throws ValueError */
export function partsOf(objects: readonly KubeObject[]): ManifestParts {
  const classes = [
    ...objects.filter(({ kind }) => kind === "PriorityClass") as PriorityClass[],
    ...classesOfPods(objects),
  ];
  const nodes = ofKind<Node>(objects, "Node").map(nodeFrom);
  const owners = new Owners(objects);
  const represented = representedByAncestors(objects, owners);
  const gangs = new TemplateGangs(objects, owners);
  const members: GangMember<PodTemplate>[] = [];
  const daemons: PodTemplate[] = [];
  const podsByNode = new Map<string, PodTemplate[]>();
  const ignored = new Set<string>();
  const withoutClaims: string[] = [];
  const sources = objects.filter((each) => !represented.has(each) && gangSystemOf(each) === undefined);
  for (const { object, gang } of sources.flatMap(tasksOf)) {
    const { kind = "", metadata: { name = "pod" } = {} } = object;
    const template = templateOf(object);
    if (template === undefined && !/^(Node|PriorityClass|Namespace|Service)$/.test(kind)) ignored.add(kind);
    const replicas = template === undefined ? 0 : replicasOf(object);
    if (template === undefined || replicas === 0) continue;
    const pod = drawnPod(object, template, classes);
    if (hasClaims(template) || getPath(object, "spec", "volumeClaimTemplates")) withoutClaims.push(name);
    const owner = kind === "Pod" ? owners.of(template) : undefined;
    if (owner?.managedBy === "kubelet" || owner?.kind === "DaemonSet") {
      podsByNode.getOrInsert(targetNode(template) ?? "", []).push({ name: owner.name, pod, replicas });
    } else if (kind === "DaemonSet") daemons.push({ name, pod, replicas });
    else {
      const kueueJob = kueueJobNameOf(object);
      members.push({ template: { name, pod, replicas }, gang: gang ?? gangs.of(object, template), kueueJob });
    }
  }
  const { templates, gangNotes } = withGangs(members);
  const context = contextOf(objects, templates.map(({ pod }) => pod), owners);
  return { templates, daemons, podsByNode, context, nodes, ignoredKinds: [...ignored], withoutClaims, gangNotes };
}
