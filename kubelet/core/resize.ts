import type { Container, ContainerStatus, Node, Pod, PodCondition, ResourceRequirements } from "../../api/gen/types.ts";
import { isSidecar, podRequests } from "../../api/pods.ts";
import { compareQuantities, integerValue, milliValue, parseQuantity } from "../../api/quantity.ts";
import { admit } from "./admission.ts";
import { latestOf } from "./containers.ts";
import type { Effect, PodMemory, ResizedContainer, ResizeRefusal, StepInput } from "./types.ts";

const resizable = ["cpu", "memory"] as const;

/** Whether the node has the resources for the pod as its spec wants it now. */
export function refuseResize(
  pod: Readonly<Pod>,
  others: readonly Readonly<Pod>[],
  node: Readonly<Node>,
): ResizeRefusal | null {
  const requests = podRequests(pod);
  for (const name of resizable) {
    const wanted = requests.get(name);
    const total = parseQuantity(node.status?.allocatable?.[name] ?? "0");
    if (wanted === undefined || compareQuantities(wanted, total) <= 0) continue;
    const value = name === "cpu" ? milliValue : integerValue;
    const amounts = `requested: ${value(wanted)}, capacity: ${value(total)}`;
    return { reason: "Infeasible", message: `Node didn't have enough capacity: ${name}, ${amounts}` };
  }
  const rejection = admit(pod, others, node);
  // Host ports and affinity were looked at when the pod came.
  return rejection?.reason.startsWith("OutOf") ? { reason: "Deferred", message: rejection.message } : null;
}

/**
 * Brings running containers to the resources that the spec gives them (KEP-1287). Those whose `resizePolicy` asks for it
 * are killed, and start again with them. @returns effects; sets when to look again in `wakeAt`
 */
export function planResize(input: StepInput, memory: PodMemory, wakeAt: (timeMs: number) => void): Effect[] {
  const { resize } = memory;
  const wanted = resizableContainers(input.pod);
  for (const container of wanted) {
    if (!memory.allocated.has(container.name)) memory.allocated.set(container.name, alreadyGiven(input.pod, container));
  }
  if (memory.inFlight.has("resize")) return [];
  const changed = wanted.filter(({ name, resources }) => differing(memory.allocated.get(name), resources).length > 0);
  if (changed.length === 0) {
    resize.pending = resize.error = null;
    return [];
  }
  if (resize.retryAtMs > input.now) {
    wakeAt(resize.retryAtMs);
    return [];
  }
  resize.pending = input.refuseResize();
  if (resize.pending !== null) {
    resize.error = null; // of a size that is no longer wanted
    resize.retryAtMs = input.now + input.timings.configRetryMs;
    wakeAt(resize.retryAtMs);
    return [];
  }
  const effects: Effect[] = [];
  const inPlace: ResizedContainer[] = [];
  for (const container of changed) {
    const { name, resources = {}, resizePolicy = [] } = container;
    const latest = latestOf(input.observed, name);
    const names = differing(memory.allocated.get(name), resources);
    const restarts = resizePolicy.some((each) =>
      each.restartPolicy === "RestartContainer" && names.includes(each.resourceName)
    );
    if (latest?.state === "running" && !restarts) {
      inPlace.push({ id: latest.id, name, resources });
      continue;
    }
    memory.allocated.set(name, resources);
    if (latest?.state !== "running") continue;
    const graceSeconds = input.pod.spec?.terminationGracePeriodSeconds ?? 30;
    const message = `Container ${name} resize requires restart`;
    effects.push({ kind: "killContainer", id: latest.id, name, graceSeconds, message });
  }
  if (inPlace.length > 0) {
    memory.inFlight.add("resize");
    effects.push({ kind: "resize", containers: inPlace });
  }
  return effects;
}

/** The shell's report. @param error null: the containers have what was wanted */
export function resizeEnded(
  input: Pick<StepInput, "timings" | "now">,
  memory: PodMemory,
  containers: readonly ResizedContainer[],
  error: string | null,
): void {
  memory.inFlight.delete("resize");
  memory.resize.error = error;
  if (error !== null) memory.resize.retryAtMs = input.now + input.timings.configRetryMs;
  else for (const { name, resources } of containers) memory.allocated.set(name, resources);
}

function resizableContainers(pod: Readonly<Pod>): Container[] {
  return [...(pod.spec?.initContainers ?? []).filter(isSidecar), ...pod.spec?.containers ?? []];
}

/** After a restart of the kubelet the status knows what a running container has. */
function alreadyGiven(pod: Readonly<Pod>, container: Readonly<Container>): ResourceRequirements {
  const { initContainerStatuses = [], containerStatuses = [] } = pod.status ?? {};
  const status = [...initContainerStatuses, ...containerStatuses].find((each) => each.name === container.name);
  return status?.resources ?? container.resources ?? {};
}

function differing(a: ResourceRequirements | undefined, b: ResourceRequirements | undefined): string[] {
  return resizable.filter((name) =>
    a?.requests?.[name] !== b?.requests?.[name] || a?.limits?.[name] !== b?.limits?.[name]
  );
}

/** The pod with the resources that its containers have, or are to be started with. */
export function allocatedPod(pod: Readonly<Pod>, memory: PodMemory): Readonly<Pod> {
  const { spec } = pod;
  if (spec === undefined) return pod;
  const give = (container: Container): Container => {
    const resources = memory.allocated.get(container.name);
    return resources === undefined ? container : { ...container, resources };
  };
  const { initContainers } = spec;
  return {
    ...pod,
    spec: {
      ...spec,
      containers: spec.containers.map(give),
      ...(initContainers === undefined ? {} : { initContainers: initContainers.map(give) }),
    },
  };
}

export function resourceStatus(
  memory: PodMemory,
  name: string,
): Pick<ContainerStatus, "resources" | "allocatedResources"> {
  const { requests, limits } = memory.allocated.get(name) ?? {};
  if (requests === undefined && limits === undefined) return {};
  return {
    ...(requests === undefined ? {} : { allocatedResources: { ...requests } }),
    resources: {
      ...(limits === undefined ? {} : { limits: { ...limits } }),
      ...(requests === undefined ? {} : { requests: { ...requests } }),
    },
  };
}

export function resizeConditions({ resize, inFlight }: PodMemory): Pick<PodCondition, "type" | "status">[] {
  const conditions: (Pick<PodCondition, "type" | "status"> & { reason?: string; message?: string })[] = [];
  if (resize.pending !== null) conditions.push({ type: "PodResizePending", status: "True", ...resize.pending });
  if (resize.error !== null) {
    conditions.push({ type: "PodResizeInProgress", status: "True", reason: "Error", message: resize.error });
  } else if (inFlight.has("resize")) conditions.push({ type: "PodResizeInProgress", status: "True" });
  return conditions;
}

/** The message of the events about a resize, in upstream's form. */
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
