/** Takes the pods and nodes of a benchmark from ordinary manifests. */
import type { Container, Node, Pod } from "../../../api/gen/types.ts";
import { asRecord, getPath, items } from "../../../api/json_value.ts";
import { SelectorError } from "../../../api/labels.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { QuantityError } from "../../../api/quantity.ts";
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
const maxReplicas = 10_000;

/** @throws ValueError */
export function partsOf(objects: readonly KubeObject[]): ManifestParts {
  const priorities = new Map(
    objects.filter(({ kind }) => kind === "PriorityClass").map((each) => [each.metadata?.name, getPath(each, "value")]),
  );
  const [pods, nodes, ignored]: [Pod[], Node[], Set<string>] = [[], [], new Set()];
  for (const object of objects) {
    const { kind = "" } = object;
    // The casts are safe, because `withRequests` and `nodeFrom` check what the scheduler reads.
    const template = (kind === "Pod" ? object : getPath(object, "spec", "template")) as Pod | undefined;
    if (kind === "Node") nodes.push(nodeFrom(object as Node));
    else if (template?.spec === undefined) ignored.add(kind);
    else {
      // The fields that name other objects, or a node, would keep the pod from the scheduler.
      const { nodeName: _node, serviceAccountName: _account, serviceAccount: _old, priorityClassName, ...spec } =
        template.spec;
      const priority = priorityClassName === undefined ? spec.priority : priorities.get(priorityClassName);
      if (priorityClassName !== undefined && typeof priority !== "number") {
        throw new ValueError(`PriorityClass ${priorityClassName} is not in the file`);
      }
      const { labels = {}, annotations = {} } = template.metadata ?? {};
      const pod = withRequests({
        ...{ apiVersion: "v1", kind: "Pod", metadata: { labels, annotations } },
        spec: { ...spec, ...typeof priority === "number" && { priority }, terminationGracePeriodSeconds: 0 },
      });
      const replicas = Number(getPath(object, "spec", "replicas") ?? getPath(object, "spec", "parallelism") ?? 1);
      for (let i = 0; i < Math.min(replicas, maxReplicas); i++) pods.push(pod);
    }
  }
  ignored.delete("PriorityClass");
  return { pods, nodes, ignoredKinds: [...ignored] };
}
