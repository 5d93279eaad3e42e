import { must } from "../../base/assert.ts";
import type { NodeInfo, PodInfo } from "./node_info.ts";
import type { Nominations } from "./nominations.ts";

/** The fields that {@linkcode HeadroomCache} keeps for a node. */
export const headroomFields = {
  /** The number of nominated pods with equal or higher priority. */
  nominated: 1,
  // These fields hold the resources that are free once the nominated pods have arrived.
  freeCpu: 2,
  freeMemory: 3,
  freeEphemeral: 4,
  freePods: 5,
  // These fields hold the resources that would be free if all pods of a lower priority were preempted too.
  mostCpu: 6,
  mostMemory: 7,
} as const;
type HeadroomField = typeof headroomFields[keyof typeof headroomFields];
/** Reads one number about the node with that index. */
export type ReadHeadroom = (index: number, field: HeadroomField) => number;

/** Eight doubles per node fill one cache line. The first is a flag for whether the others are valid. */
const stride = 8;

/**
 * Caches each node's free resources for pods of one priority, until the node or its nominations change. During mass
 * preemption most nodes have nominated pods, which every cycle would otherwise sum again.
 */
export class HeadroomCache {
  readonly #nodes: readonly NodeInfo[];
  readonly #nominations: Nominations;
  #values = new Float64Array(0);
  #priority = NaN;

  constructor(nodes: readonly NodeInfo[], nominations: Nominations) {
    this.#nodes = nodes;
    this.#nominations = nominations;
  }

  forget(index: number): void {
    if (index * stride < this.#values.length) this.#values[index * stride] = 0;
  }

  /**
   * Returns a reader that is valid for one cycle. Do not call it while a `Snapshot.suppose` is in effect.
   * @param own the node that the pod itself is nominated to
   */
  of(pod: PodInfo, own: NodeInfo | undefined): ReadHeadroom {
    if (this.#values.length < this.#nodes.length * stride) {
      this.#values = new Float64Array(this.#nodes.length * stride * 2);
    } else if (pod.priority !== this.#priority) this.#values.fill(0);
    this.#priority = pod.priority;
    const values = this.#values;
    // A pod's own nomination is excluded from its node's values, so those must not be cached for other pods.
    const ownIndex = own?.index ?? -1;
    return (index, field) => {
      const at = index * stride;
      if (values[at] === 0 || index === ownIndex) {
        this.#compute(pod, index);
        values[at] = index === ownIndex ? 0 : 1;
      }
      return values[at + field] ?? 0;
    };
  }

  #compute(pod: PodInfo, index: number): void {
    const { name, allocatable, used, pods } = must(this.#nodes[index], "the nodes are dense");
    const nominated = this.#nominations.before(pod, name);
    let { cpu, memory, ephemeral } = used;
    for (const { request } of nominated) {
      cpu += request.cpu;
      memory += request.memory;
      ephemeral += request.ephemeral;
    }
    const values = this.#values;
    const at = index * stride;
    values[at + headroomFields.nominated] = nominated.length;
    values[at + headroomFields.freeCpu] = allocatable.cpu - cpu;
    values[at + headroomFields.freeMemory] = allocatable.memory - memory;
    values[at + headroomFields.freeEphemeral] = allocatable.ephemeral - ephemeral;
    values[at + headroomFields.freePods] = allocatable.pods - pods.size - nominated.length;
    for (const { priority, request } of pods.values()) {
      if (priority >= pod.priority) continue;
      cpu -= request.cpu;
      memory -= request.memory;
    }
    values[at + headroomFields.mostCpu] = allocatable.cpu - cpu;
    values[at + headroomFields.mostMemory] = allocatable.memory - memory;
  }
}
