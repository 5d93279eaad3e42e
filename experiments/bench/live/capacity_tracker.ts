import type { Node, Pod } from "../../../api/gen/types.ts";
import { podRequests } from "../../../api/pods.ts";
import { milliValue, parseMilli } from "../../../api/quantity.ts";

/** Checks a scheduler's placements in watch order: no node ever exceeds its capacity, and no pod changes nodes. */
export class CapacityTracker {
  readonly violations: string[] = [];
  /** The capacity and its use in milli-units, by node and resource. */
  readonly #nodes = new Map<string, { readonly capacity: Map<string, number>; readonly used: Map<string, number> }>();
  readonly #boundPods = new Map<string, Readonly<Pod>>();

  /** A node that changes keeps its largest capacity, because a scheduler may not have seen it shrink yet. */
  setNode({ metadata, status }: Readonly<Node>): void {
    const { capacity } = this.#nodes.getOrInsert(metadata?.name ?? "", { capacity: new Map(), used: new Map() });
    for (const [name, text] of Object.entries(status?.allocatable ?? status?.capacity ?? {})) {
      capacity.set(name, Math.max(capacity.get(name) ?? 0, parseMilli(text)));
    }
  }

  has({ metadata }: Readonly<Pod>): boolean {
    return this.#boundPods.has(metadata?.uid ?? "");
  }

  bound(pod: Readonly<Pod>): void {
    const { uid = "", name } = pod.metadata ?? {};
    const before = this.#boundPods.get(uid);
    if (before === undefined) {
      this.#boundPods.set(uid, pod);
      for (const resource of this.#account(pod, 1)) {
        this.violations.push(`${pod.spec?.nodeName} has too little ${resource} for ${name}`);
      }
    } else if (before.spec?.nodeName !== pod.spec?.nodeName) {
      this.violations.push(`${name} was bound to ${before.spec?.nodeName} and to ${pod.spec?.nodeName}`);
    } else {
      // The pod may have been resized, which is no decision of the scheduler.
      this.#account(before, -1);
      this.#account(pod, 1);
      this.#boundPods.set(uid, pod);
    }
  }

  deleted({ metadata: { uid = "" } = {} }: Readonly<Pod>): void {
    const pod = this.#boundPods.get(uid);
    if (pod !== undefined) this.#account(pod, -1);
    this.#boundPods.delete(uid);
  }

  /** @returns the pod's resources of which its node now has too little */
  #account(pod: Readonly<Pod>, sign: 1 | -1): string[] {
    const node = this.#nodes.get(pod.spec?.nodeName ?? "");
    if (node === undefined) return []; // The node existed before this run.
    const amounts = [...podRequests(pod)].map(([name, quantity]) => [name, milliValue(quantity)] as const);
    return [...amounts, ["pods", 1_000] as const].flatMap(([name, amount]) => {
      const used = (node.used.get(name) ?? 0) + sign * amount;
      node.used.set(name, used);
      return amount > 0 && used > (node.capacity.get(name) ?? 0) ? name : [];
    });
  }
}
