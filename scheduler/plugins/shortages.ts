import { headroomFields, type ReadHeadroom } from "../core/headroom.ts";
import type { NodeInfo, PodInfo, Resources } from "../core/node_info.ts";
import { rejections } from "../core/reasons.ts";

function insufficient(resource: string): string {
  return `${rejections.insufficient} ${resource}`;
}

/** Returns a message for each insufficient resource, in upstream's wording and order; empty if the pod fits. */
export function insufficientResources(
  pod: PodInfo,
  allocatable: Resources & { readonly pods: number },
  used: Resources,
  podCount: number,
): string[] {
  const { request } = pod;
  const short: string[] = [];
  if (podCount + 1 > allocatable.pods) short.push(rejections.tooManyPods);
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
export const shortageFlags = { pods: 1 << 8, cpu: 1 << 9, memory: 1 << 10, ephemeral: 1 << 11 } as const;
/** The pod's i-th extended resource, by name, uses bit 12 + i. The sixteenth and later ones share a bit. */
const extendedShift = 12;
const extendedBitsMax = 16;

export function extendedBit(index: number): number {
  return 1 << (extendedShift + Math.min(index, extendedBitsMax - 1));
}

export function shortageBits(pod: PodInfo, node: NodeInfo): number {
  const { allocatable: { cpu, memory, ephemeral, pods }, used } = node;
  return plainBits(pod, pods - node.pods.size, cpu - used.cpu, memory - used.memory, ephemeral - used.ephemeral) |
    extendedShortageBits(pod, node);
}

/** Like {@linkcode shortageBits}, counting nominated pods. Returns 0 (unknown) for a pod with extended resources. */
export function shortageBitsWithNominated(pod: PodInfo, read: ReadHeadroom, index: number): number {
  if (pod.request.extended.length > 0) return 0;
  return plainBits(
    pod,
    read(index, headroomFields.freePods),
    read(index, headroomFields.freeCpu),
    read(index, headroomFields.freeMemory),
    read(index, headroomFields.freeEphemeral),
  );
}

/** Returns the shortage flags, given a node's free pod slots and resources. */
function plainBits({ request }: PodInfo, pods: number, cpu: number, memory: number, ephemeral: number): number {
  let bits = pods < 1 ? shortageFlags.pods : 0;
  if (request.cpu > 0 && request.cpu > cpu) bits |= shortageFlags.cpu;
  if (request.memory > 0 && request.memory > memory) bits |= shortageFlags.memory;
  if (request.ephemeral > 0 && request.ephemeral > ephemeral) bits |= shortageFlags.ephemeral;
  return bits;
}

/** Returns a flag for each insufficient extended resource. */
function extendedShortageBits(pod: PodInfo, { allocatable, used }: NodeInfo): number {
  let bits = 0;
  for (const [index, [name, amount]] of pod.request.extended.entries()) {
    if (amount > 0 && amount > (allocatable.extended.get(name) ?? 0) - (used.extended.get(name) ?? 0)) {
      bits |= extendedBit(index);
    }
  }
  return bits;
}

/** Converts shortage flags to messages. Returns null if several extended resources share a bit. */
export function shortageReasons(bits: number, pod: PodInfo): readonly string[] | null {
  if (pod.request.extended.length > extendedBitsMax) return null;
  const short: string[] = [];
  if ((bits & shortageFlags.pods) !== 0) short.push(rejections.tooManyPods);
  if ((bits & shortageFlags.cpu) !== 0) short.push(insufficient("cpu"));
  if ((bits & shortageFlags.memory) !== 0) short.push(insufficient("memory"));
  if ((bits & shortageFlags.ephemeral) !== 0) short.push(insufficient("ephemeral-storage"));
  pod.request.extended.forEach(([name], index) => {
    if ((bits & extendedBit(index)) !== 0) short.push(insufficient(name));
  });
  return short;
}
