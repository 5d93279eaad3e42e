import type { Node, Pod } from "../../../api/gen/types.ts";
import { podRequests } from "../../../api/pods.ts";
import { milliValue, parseMilli } from "../../../api/quantity.ts";

/** Checks a scheduler's placements in watch order: no node ever exceeds its capacity, and no pod changes nodes. */
export class CapacityTracker {
  readonly violations: string[] = [];
  /** Free capacity in milli-units, by node and resource. */
  readonly #free = new Map<string, Map<string, number>>();
  readonly #boundPods = new Map<string, Readonly<Pod>>();

  addNode({ metadata, status }: Readonly<Node>): void {
    const amounts = Object.entries(status?.allocatable ?? status?.capacity ?? {});
    this.#free.set(metadata?.name ?? "", new Map(amounts.map(([name, text]) => [name, parseMilli(text)])));
  }

  bound(pod: Readonly<Pod>): void {
    const { uid = "", name } = pod.metadata ?? {};
    const before = this.#boundPods.get(uid);
    if (before === undefined) {
      this.#boundPods.set(uid, pod);
      this.#account(pod, -1);
    } else if (before.spec?.nodeName !== pod.spec?.nodeName) {
      this.violations.push(`${name} was bound to ${before.spec?.nodeName} and to ${pod.spec?.nodeName}`);
    }
  }

  deleted({ metadata: { uid = "" } = {} }: Readonly<Pod>): void {
    const pod = this.#boundPods.get(uid);
    if (pod !== undefined) this.#account(pod, 1);
    this.#boundPods.delete(uid);
  }

  #account(pod: Readonly<Pod>, sign: 1 | -1): void {
    const free = this.#free.get(pod.spec?.nodeName ?? "");
    if (free === undefined) return; // The node existed before this run.
    const amounts = [...podRequests(pod)].map(([name, quantity]) => [name, milliValue(quantity)] as const);
    for (const [name, amount] of [...amounts, ["pods", 1_000] as const]) {
      const remaining = (free.get(name) ?? 0) + sign * amount;
      free.set(name, remaining);
      if (sign < 0 && remaining < 0) {
        this.violations.push(`${pod.spec?.nodeName} has too little ${name} for ${pod.metadata?.name}`);
      }
    }
  }
}
