/** Takes the pods and nodes of a benchmark from ordinary manifests. */
import type { Container, Node, Pod, PodSpec, PriorityClass } from "../../../api/gen/types.ts";
import { asRecord, getPath, items } from "../../../api/json_value.ts";
import { SelectorError } from "../../../api/labels.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { QuantityError } from "../../../api/quantity.ts";
import { omitUndefined } from "../../../base/objects.ts";
import { ValueError } from "../../../base/values/mod.ts";
import { allocatableOf, podInfo } from "../../../scheduler/core/node_info.ts";
import { gpuMilliIn, gpuMilliResource, hostLabel } from "./shapes.ts";
import { defaultNode } from "./workload.ts";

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

/** Applies the one default of the API that scheduling depends on: a limit is also the request. @throws ValueError */
export function withRequests(pod: Pod): Pod {
  const { spec } = pod;
  if (spec === undefined || items(spec.containers).length === 0) throw new ValueError("a pod has no container");
  const fill = (container: Container): Container => {
    const limits = quantities(container.resources?.limits);
    const requests = { ...limits, ...quantities(container.resources?.requests) };
    return { ...container, resources: { ...container.resources, limits, requests } };
  };
  const initContainers = spec.initContainers?.map(fill);
  const filled = { ...spec, containers: spec.containers.map(fill), ...initContainers && { initContainers } };
  return checked("a pod", { ...pod, spec: filled }, podInfo);
}

/** Returns a Ready node with the name, labels, taints and resources of a manifest. @throws ValueError */
export function nodeFrom({ metadata: { name, labels } = {}, spec, status }: Node): Node {
  const given = quantities(status?.allocatable ?? status?.capacity);
  if (!name || Object.keys(given).length === 0) throw new ValueError("a Node needs a name and status.allocatable");
  const nodeWith = (allocatable: Record<string, string>): Node => ({
    ...defaultNode,
    metadata: { name, labels: { [hostLabel]: name, ...labels } },
    spec: { ...spec?.taints && { taints: spec.taints }, ...spec?.unschedulable && { unschedulable: true } },
    status: { ...defaultNode.status, capacity: allocatable, allocatable },
  });
  const plain = checked(`Node ${name}`, nodeWith({ pods: "110", ...given }), allocatableOf);
  // No real node advertises the thousandths of GPUs that the pods of traces and of `--requests` ask for.
  const gpuMilli = gpuMilliIn(allocatableOf(plain).extended);
  return gpuMilli === 0 ? plain : nodeWith({ [gpuMilliResource]: `${gpuMilli}`, ...plain.status?.allocatable });
}

export interface PodTemplate {
  /** The name of its object, after which the report names its pods. */
  readonly name: string;
  readonly pod: Pod;
  /** It is at least 1. */
  readonly replicas: number;
}

export interface ManifestParts {
  readonly templates: readonly PodTemplate[];
  readonly nodes: readonly Node[];
  readonly ignoredKinds: readonly string[];
}

/** The API's field is an int32. */
const maxReplicas = 2 ** 31 - 1;
/** The classes that every cluster has are above what a class of ours may have, so they get the highest that it may. */
const systemPriorities = { "system-cluster-critical": 1e9 - 1, "system-node-critical": 1e9 };

/** Returns a template's priority and preemption policy, as admission sets them. @throws ValueError */
function priorityOf(
  { priorityClassName: name, priority, preemptionPolicy }: PodSpec,
  classes: readonly PriorityClass[],
): Partial<PodSpec> {
  const found = classes.find((each) => name === undefined ? each.globalDefault : each.metadata?.name === name);
  const value = found?.value ?? Object.entries(systemPriorities).find(([each]) => each === name)?.[1] ?? priority;
  if (name !== undefined && typeof value !== "number") throw new ValueError(`PriorityClass ${name} is not in the file`);
  return omitUndefined({ priority: value, preemptionPolicy: found?.preemptionPolicy ?? preemptionPolicy });
}

/** Returns an object's template and replicas, or how to name it among what is left out. @throws ValueError */
function templateOf(object: KubeObject): { name: string; template: Pod; spec: PodSpec; replicas: number } | string {
  const { kind = "", metadata } = object;
  const workload = getPath(object, "spec", "jobTemplate") ?? object;
  // The cast is safe, because `withRequests` checks what the scheduler reads.
  const template = (kind === "Pod" ? object : getPath(workload, "spec", "template")) as Pod | undefined;
  if (template?.spec === undefined) return kind;
  const given = kind === "DaemonSet"
    ? getPath(object, "status", "desiredNumberScheduled")
    : getPath(workload, "spec", "replicas") ?? getPath(workload, "spec", "parallelism") ?? 1;
  if (given === undefined) return "DaemonSet without a status";
  const replicas = Number(given);
  if (!Number.isInteger(replicas) || replicas < 0 || replicas > maxReplicas) {
    throw new ValueError(`${kind} ${metadata?.name} has an invalid number of replicas`);
  }
  return { name: metadata?.name ?? "pod", template, spec: template.spec, replicas };
}

/**
 * Returns the objects for which an ancestor's template stands: a cluster's dump has a Deployment, its ReplicaSets and
 * their pods, which must count once. A Pod stands only for itself, also if it owns others, as Spark's driver does.
 */
function representedByAncestors(objects: readonly KubeObject[]): Set<KubeObject> {
  const references = objects.flatMap((object) =>
    items(object.metadata?.ownerReferences).map((owner) => ({ object, owner }))
  );
  const byOwner = Map.groupBy(references, ({ owner }) => getPath(owner, "uid"));
  const ownedBy = ({ metadata }: KubeObject) => byOwner.get(metadata?.uid ?? "")?.map(({ object }) => object) ?? [];
  const owners = objects.filter((each) => each.kind !== "Pod" && typeof templateOf(each) !== "string");
  const represented = new Set(owners.flatMap(ownedBy));
  // The loop also visits what it adds.
  for (const object of represented) for (const each of ownedBy(object)) represented.add(each);
  return represented;
}

/** The casts are safe, because `priorityOf` and `nodeFrom` check what the scheduler reads. @throws ValueError */
export function partsOf(objects: readonly KubeObject[]): ManifestParts {
  const classes = objects.filter(({ kind }) => kind === "PriorityClass") as PriorityClass[];
  const nodes = objects.filter(({ kind }) => kind === "Node").map((each) => nodeFrom(each as Node));
  const represented = representedByAncestors(objects);
  const templates: PodTemplate[] = [];
  const ignored: Set<string> = new Set();
  for (const found of objects.filter((each) => !represented.has(each)).map(templateOf)) {
    if (typeof found === "string") {
      if (found !== "Node" && found !== "PriorityClass") ignored.add(found);
      continue;
    }
    const spec = { ...found.spec, ...priorityOf(found.spec, classes), terminationGracePeriodSeconds: 0 };
    // These fields name objects that the benchmark's cluster lacks, or would keep the pod from the scheduler under test.
    for (const field of ["nodeName", "serviceAccountName", "serviceAccount", "priorityClassName"] as const) {
      delete spec[field];
    }
    if (spec.schedulerName === "default-scheduler") delete spec.schedulerName;
    const { labels = {}, annotations = {} } = found.template.metadata ?? {};
    const pod = withRequests({ apiVersion: "v1", kind: "Pod", metadata: { labels, annotations }, spec });
    if (found.replicas > 0) templates.push({ name: found.name, pod, replicas: found.replicas });
  }
  return { templates, nodes, ignoredKinds: [...ignored] };
}
