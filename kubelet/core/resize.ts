import type { Container, ContainerStatus, Node, Pod, PodCondition, ResourceRequirements } from "../../api/gen/types.ts";
import { isSidecar, podRequests } from "../../api/pods.ts";
import { compareQuantities, integerValue, milliValue, parseQuantity } from "../../api/quantity.ts";
import { checkResources } from "./admission.ts";
import { currentSandbox, latestInstance } from "./containers.ts";
import type {
  Effect,
  ObservedContainer,
  ObservedPod,
  PodWorkerState,
  ResizedContainer,
  ResizeRejection,
  StepInput,
} from "./types.ts";

const resizable = ["cpu", "memory"] as const;

/** Returns why the node cannot grant the resources in the pod's current spec, or null if it can. */
export function checkResize(
  pod: Readonly<Pod>,
  others: readonly Readonly<Pod>[],
  node: Readonly<Node>,
): ResizeRejection | null {
  const requests = podRequests(pod);
  for (const name of resizable) {
    const requestedAmount = requests.get(name);
    const total = parseQuantity(node.status?.allocatable?.[name] ?? "0");
    if (requestedAmount === undefined || compareQuantities(requestedAmount, total) <= 0) continue;
    const value = name === "cpu" ? milliValue : integerValue;
    const amounts = `requested: ${value(requestedAmount)}, capacity: ${value(total)}`;
    return { reason: "Infeasible", message: `Node didn't have enough capacity: ${name}, ${amounts}` };
  }
  const rejection = checkResources(pod, others, node);
  return rejection === null ? null : { reason: "Deferred", message: rejection.message };
}

/** Fills in the allocated resources of containers that this kubelet sees for the first time. */
export function recoverAllocated(pod: Readonly<Pod>, { allocated }: PodWorkerState): void {
  for (const container of resizableContainers(pod)) {
    if (!allocated.has(container.name)) allocated.set(container.name, currentResources(pod, container));
  }
}

/**
 * Returns the effects that resize running containers to their spec (KEP-1287), and marks those as outdated whose
 * `resizePolicy` requires a restart. @param wakeAt schedules the next check
 */
export function planResize(input: StepInput, memory: PodWorkerState, wakeAt: (timeMs: number) => void): Effect[] {
  const { resize } = memory;
  const wanted = resizableContainers(input.pod);
  if (memory.inFlight.has("resize")) return [];
  const changed = wanted.filter(({ name, resources }) => differing(memory.allocated.get(name), resources).length > 0);
  if (currentSandbox(input.observed) === undefined) resize.isSandboxOutdated = false;
  if (changed.length === 0 && !resize.isSandboxOutdated) {
    resize.pending = resize.error = null;
    return [];
  }
  if (resize.retryAtMs > input.now) {
    wakeAt(resize.retryAtMs);
    return [];
  }
  resize.pending = changed.length === 0 ? null : input.refuseResize();
  if (resize.pending !== null) {
    resize.error = null; // The error belonged to a superseded resize.
    resize.retryAtMs = input.now + input.timings.configRetryMs;
    wakeAt(resize.retryAtMs);
    return [];
  }
  const inPlace: ResizedContainer[] = [];
  for (const container of changed) {
    const { name, resources = {}, resizePolicy = [] } = container;
    const latest = latestInstance(input.observed, name);
    const names = differing(memory.allocated.get(name), resources);
    const restarts = resizePolicy.some((each) =>
      each.restartPolicy === "RestartContainer" && names.includes(each.resourceName)
    );
    if (latest?.state === "running" && !restarts && !resize.outdated.has(latest.id)) {
      inPlace.push({ id: latest.id, name, resources });
      continue;
    }
    if (latest?.state === "running" && !resize.outdated.has(latest.id)) {
      resize.outdated.set(latest.id, memory.allocated.get(name) ?? {});
    }
    memory.allocated.set(name, resources);
    memory.crashBackoff.delete(name);
    resize.isSandboxOutdated = currentSandbox(input.observed) !== undefined;
  }
  // The sandbox's limits may shrink, so they wait for the instances that still run under the old ones.
  const isStopping = input.observed.containers.some(({ id, state }) => state === "running" && resize.outdated.has(id));
  if (inPlace.length === 0 && (isStopping || !resize.isSandboxOutdated)) return [];
  memory.inFlight.add("resize");
  return [{ kind: "resize", containers: inPlace }];
}

/** Records the result of a resize effect. @param error null on success */
export function recordResizeResult(
  input: Pick<StepInput, "timings" | "now">,
  memory: PodWorkerState,
  containers: readonly ResizedContainer[],
  error: string | null,
): void {
  memory.inFlight.delete("resize");
  memory.resize.error = error;
  if (error !== null) memory.resize.retryAtMs = input.now + input.timings.configRetryMs;
  else {
    memory.resize.isSandboxOutdated = false;
    for (const { name, resources } of containers) memory.allocated.set(name, resources);
  }
}

function resizableContainers(pod: Readonly<Pod>): Container[] {
  return [...(pod.spec?.initContainers ?? []).filter(isSidecar), ...pod.spec?.containers ?? []];
}

/** Returns a container's current resources. After a kubelet restart, they are recovered from the pod's status. */
function currentResources(pod: Readonly<Pod>, container: Readonly<Container>): ResourceRequirements {
  const { initContainerStatuses = [], containerStatuses = [] } = pod.status ?? {};
  const status = [...initContainerStatuses, ...containerStatuses].find((each) => each.name === container.name);
  return status?.resources ?? container.resources ?? {};
}

function differing(a: ResourceRequirements | undefined, b: ResourceRequirements | undefined): string[] {
  return resizable.filter((name) =>
    a?.requests?.[name] !== b?.requests?.[name] || a?.limits?.[name] !== b?.limits?.[name]
  );
}

/** Returns a copy of the pod whose containers have their allocated resources instead of the desired ones. */
export function withAllocatedResources(pod: Readonly<Pod>, memory: PodWorkerState): Readonly<Pod> {
  const { spec } = pod;
  if (spec === undefined) return pod;
  const withAllocated = (container: Container): Container => {
    const resources = memory.allocated.get(container.name);
    return resources === undefined ? container : { ...container, resources };
  };
  const { initContainers } = spec;
  return {
    ...pod,
    spec: {
      ...spec,
      containers: spec.containers.map(withAllocated),
      ...(initContainers === undefined ? {} : { initContainers: initContainers.map(withAllocated) }),
    },
  };
}

export function resourceStatus(
  memory: PodWorkerState,
  { id, name }: Pick<ObservedContainer, "id" | "name">,
): Pick<ContainerStatus, "resources" | "allocatedResources"> {
  const allocated = memory.allocated.get(name) ?? {};
  const { requests, limits } = memory.resize.outdated.get(id) ?? allocated;
  if (requests === undefined && limits === undefined) return {};
  return {
    ...(allocated.requests === undefined ? {} : { allocatedResources: { ...allocated.requests } }),
    resources: {
      ...(limits === undefined ? {} : { limits: { ...limits } }),
      ...(requests === undefined ? {} : { requests: { ...requests } }),
    },
  };
}

export function resizeConditions(
  observed: ObservedPod,
  { resize, inFlight, terminatingSinceMs }: PodWorkerState,
): Pick<PodCondition, "type" | "status">[] {
  const awaitsRestart = terminatingSinceMs < 0 &&
    observed.containers.some((each) => resize.outdated.has(each.id) && latestInstance(observed, each.name) === each);
  const conditions: (Pick<PodCondition, "type" | "status"> & { reason?: string; message?: string })[] = [];
  if (resize.pending !== null) conditions.push({ type: "PodResizePending", status: "True", ...resize.pending });
  if (resize.error !== null) {
    conditions.push({ type: "PodResizeInProgress", status: "True", reason: "Error", message: resize.error });
  } else if (inFlight.has("resize") || awaitsRestart) conditions.push({ type: "PodResizeInProgress", status: "True" });
  return conditions;
}

/** Formats the message of a resize event as upstream does. */
export function resizeMessage(what: string, pod: Readonly<Pod>, error?: string): string {
  const listed = (containers: readonly Container[] | undefined) =>
    containers?.map(({ name, resources = {} }) => ({ name, resources }));
  const summary = {
    initContainers: listed(pod.spec?.initContainers),
    containers: listed(pod.spec?.containers),
    generation: pod.metadata?.generation ?? 0,
    error,
  };
  return `${what}: ${JSON.stringify(summary)}`;
}
