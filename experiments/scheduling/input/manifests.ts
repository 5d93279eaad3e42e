/** Takes the pods and nodes of a benchmark from ordinary manifests. */
import type { Container, Node, Pod, PodSpec, PriorityClass } from "../../../api/gen/types.ts";
import { asRecord, getPath, items } from "../../../api/json_value.ts";
import { SelectorError } from "../../../api/labels.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { QuantityError } from "../../../api/quantity.ts";
import { omitUndefined } from "../../../base/objects.ts";
import { ValueError } from "../../../base/values/mod.ts";
import { allocatableOf, podInfo } from "../../../scheduler/core/node_info.ts";
import { hostLabel } from "./shapes.ts";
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
  const allocatable = { pods: "110", ...given };
  return checked(`Node ${name}`, {
    ...defaultNode,
    metadata: { name, labels: { [hostLabel]: name, ...labels } },
    spec: { ...spec?.taints && { taints: spec.taints }, ...spec?.unschedulable && { unschedulable: true } },
    status: { ...defaultNode.status, capacity: allocatable, allocatable },
  }, allocatableOf);
}

export interface ManifestParts {
  /** Each pod template, once for each of its replicas. */
  readonly pods: readonly Pod[];
  readonly nodes: readonly Node[];
  readonly ignoredKinds: readonly string[];
}

/** More replicas than this weigh as much as this many. */
const maxReplicas = 1_000;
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

/** The casts are safe, because `withRequests` and `nodeFrom` check what the scheduler reads. @throws ValueError */
export function partsOf(objects: readonly KubeObject[]): ManifestParts {
  const classes = objects.filter(({ kind }) => kind === "PriorityClass") as PriorityClass[];
  const uids = new Set(objects.map(({ metadata }) => metadata?.uid));
  const [pods, nodes, ignored]: [Pod[], Node[], Set<string>] = [[], [], new Set()];
  for (const object of objects) {
    const { kind = "", metadata } = object;
    // A cluster's dump has a Deployment, its ReplicaSets and their pods, which must count once.
    if (metadata?.ownerReferences?.some(({ uid }) => uids.has(uid))) continue;
    const workload = getPath(object, "spec", "jobTemplate") ?? object;
    const template = (kind === "Pod" ? object : getPath(workload, "spec", "template")) as Pod | undefined;
    if (kind === "Node") nodes.push(nodeFrom(object as Node));
    else if (template?.spec === undefined) ignored.add(kind);
    else {
      const spec = { ...template.spec, ...priorityOf(template.spec, classes), terminationGracePeriodSeconds: 0 };
      // These fields name objects that the benchmark's cluster lacks, or would keep the pod from the scheduler under test.
      for (const field of ["nodeName", "serviceAccountName", "serviceAccount", "priorityClassName"] as const) {
        delete spec[field];
      }
      if (spec.schedulerName === "default-scheduler") delete spec.schedulerName;
      const { labels = {}, annotations = {} } = template.metadata ?? {};
      const pod = withRequests({ apiVersion: "v1", kind: "Pod", metadata: { labels, annotations }, spec });
      const replicas = Number(getPath(workload, "spec", "replicas") ?? getPath(workload, "spec", "parallelism") ?? 1);
      for (let i = 0; i < Math.min(replicas, maxReplicas); i++) pods.push(pod);
    }
  }
  ignored.delete("PriorityClass");
  return { pods, nodes, ignoredKinds: [...ignored] };
}
