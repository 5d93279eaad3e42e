import { headroom, type ReadHeadroom } from "../core/headroom.ts";
import type { NodeInfo, PodInfo, Resources } from "../core/node_info.ts";

const tooManyPods = "Too many pods";

function insufficient(resource: string): string {
  return `Insufficient ${resource}`;
}

/** Returns a message for each insufficient resource, in upstream's wording and order; empty if the pod fits. */
export function shortages(
  pod: PodInfo,
  allocatable: Resources & { readonly pods: number },
  used: Resources,
  podCount: number,
): string[] {
  const { request } = pod;
  const short: string[] = [];
  if (podCount + 1 > allocatable.pods) short.push(tooManyPods);
  if (!request.any) return short;
  if (request.cpu > 0 && request.cpu > allocatable.cpu - used.cpu) short.push(insufficient("cpu"));
  if (request.memory > 0 && request.memory > allocatable.memory - used.memory) short.push(insufficient("memory"));
  if (request.ephemeral > 0 && request.ephemeral > allocatable.ephemeral - used.ephemeral) {
    short.push(insufficient("ephemeral-storage"));
  }
  for (const [name, amount] of request.extended) {
    if (amount > 0 && amount > (allocatable.extended.get(name) ?? 0) - (used.extended.get(name) ?? 0)) {
      short.push(insufficient(name));
    }
  }
  return short;
}

/** The kernel's flags for insufficient resources. They must match asm/layout.ts, which hot/hot_test.ts checks. */
export const reasonBits = { pods: 1 << 8, cpu: 1 << 9, memory: 1 << 10, ephemeral: 1 << 11 } as const;
/** The pod's i-th extended resource, by name, uses bit 12 + i. The sixteenth and later ones share a bit. */
const extendedShift = 12;
const extendedBitsMax = 16;

function extendedBit(index: number): number {
  return 1 << (extendedShift + Math.min(index, extendedBitsMax - 1));
}

export function fitBits(pod: PodInfo, node: NodeInfo): number {
  const { allocatable: { cpu, memory, ephemeral, pods }, used } = node;
  return plainBits(pod, pods - node.pods.size, cpu - used.cpu, memory - used.memory, ephemeral - used.ephemeral) |
    extendedBits(pod, node);
}

/** Like {@linkcode fitBits}, counting nominated pods. Returns 0 (unknown) for a pod with extended resources. */
export function bitsAmongNominated(pod: PodInfo, read: ReadHeadroom, index: number): number {
  if (pod.request.extended.length > 0) return 0;
  return plainBits(
    pod,
    read(index, headroom.freePods),
    read(index, headroom.freeCpu),
    read(index, headroom.freeMemory),
    read(index, headroom.freeEphemeral),
  );
}

/** Returns the shortage flags, given a node's free pod slots and resources. */
function plainBits({ request }: PodInfo, pods: number, cpu: number, memory: number, ephemeral: number): number {
  let bits = pods < 1 ? reasonBits.pods : 0;
  if (request.cpu > 0 && request.cpu > cpu) bits |= reasonBits.cpu;
  if (request.memory > 0 && request.memory > memory) bits |= reasonBits.memory;
  if (request.ephemeral > 0 && request.ephemeral > ephemeral) bits |= reasonBits.ephemeral;
  return bits;
}

/** Returns a flag for each insufficient extended resource. These are rare, so they are computed outside the kernel. */
export function extendedBits(pod: PodInfo, { allocatable, used }: NodeInfo): number {
  let bits = 0;
  for (const [index, [name, amount]] of pod.request.extended.entries()) {
    if (amount > 0 && amount > (allocatable.extended.get(name) ?? 0) - (used.extended.get(name) ?? 0)) {
      bits |= extendedBit(index);
    }
  }
  return bits;
}

/** Converts shortage flags to messages. Returns null if several extended resources share a bit. */
export function fitReasons(bits: number, pod: PodInfo): readonly string[] | null {
  if (pod.request.extended.length > extendedBitsMax) return null;
  const short: string[] = [];
  if ((bits & reasonBits.pods) !== 0) short.push(tooManyPods);
  if ((bits & reasonBits.cpu) !== 0) short.push(insufficient("cpu"));
  if ((bits & reasonBits.memory) !== 0) short.push(insufficient("memory"));
  if ((bits & reasonBits.ephemeral) !== 0) short.push(insufficient("ephemeral-storage"));
  pod.request.extended.forEach(([name], index) => {
    if ((bits & extendedBit(index)) !== 0) short.push(insufficient(name));
  });
  return short;
}
