import type { PodInfo } from "./node_info.ts";

/** A waiting pod's claim to the resources that preemption is freeing for it. */
export interface Nomination {
  readonly pod: PodInfo;
  readonly node: string;
  /** The UIDs of the pods that this scheduler evicted for it. */
  readonly victims: readonly string[];
}

const noPods: readonly PodInfo[] = [];

/** Indexes nominations by pod and by node. Its size is bounded by the number of pending pods. */
export class Nominations {
  readonly #byPod = new Map<string, Nomination>();
  readonly #byNode = new Map<string, readonly PodInfo[]>();
  readonly #onChange: (node: string) => void;

  constructor(onChange: (node: string) => void) {
    this.#onChange = onChange;
  }

  get size(): number {
    return this.#byPod.size;
  }

  nodes(): Iterable<string> {
    return this.#byNode.keys();
  }

  of(uid: string): Nomination | undefined {
    return this.#byPod.get(uid);
  }

  on(node: string): readonly PodInfo[] {
    return this.#byNode.get(node) ?? noPods;
  }

  /** Returns the node's other nominated pods of equal or higher priority, whose resources `pod` must not take. */
  before(pod: PodInfo, node: string): readonly PodInfo[] {
    return this.#byNode.get(node)?.filter(({ uid, priority }) => uid !== pod.uid && priority >= pod.priority) ?? noPods;
  }

  set(nomination: Nomination): void {
    const { pod, node } = nomination;
    this.delete(pod.uid);
    this.#byPod.set(pod.uid, nomination);
    this.#byNode.set(node, [...this.on(node), pod]);
    this.#onChange(node);
  }

  delete(uid: string): Nomination | undefined {
    const nomination = this.#byPod.get(uid);
    if (nomination === undefined) return undefined;
    this.#byPod.delete(uid);
    const others = this.on(nomination.node).filter((pod) => pod.uid !== uid);
    if (others.length === 0) this.#byNode.delete(nomination.node);
    else this.#byNode.set(nomination.node, others);
    this.#onChange(nomination.node);
    return nomination;
  }
}
