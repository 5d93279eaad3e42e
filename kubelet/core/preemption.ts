import type { Node, Pod } from "../../api/gen/types.ts";
import { isCriticalPod, podRequests } from "../../api/pods.ts";
import { podQosClass } from "../../api/qos.ts";
import { parseQuantity } from "../../api/quantity.ts";
import type { Rejection } from "./admission.ts";

/** The shortfall of each resource, in nano-units. */
type Shortfall = ReadonlyMap<string, bigint>;

/**
 * Chooses the pods to preempt so that a critical pod can be admitted. It minimizes Guaranteed victims, then Burstable
 * ones, greedily picking the pod that reduces the shortfall most. Returns null if no set is enough.
 * @see getPodsToPreempt of kubernetes/pkg/kubelet/preemption
 */
export function victimsFor<T extends Readonly<Pod>>(
  pod: Readonly<Pod>,
  others: readonly T[],
  node: Readonly<Node>,
): T[] | null {
  const missing = missingFor(pod, others, node);
  if (missing.size === 0) return [];
  const preemptible = others.filter((each) => mayPreempt(pod, each));
  if (shortfallAfter(missing, preemptible).size > 0) return null;
  const of = (qosClass: string) => preemptible.filter((each) => podQosClass(each) === qosClass);
  const bestEffort = of("BestEffort");
  const burstable = of("Burstable");
  const guaranteed = of("Guaranteed");
  const first = choose(guaranteed, shortfallAfter(missing, [...bestEffort, ...burstable]));
  const second = choose(burstable, shortfallAfter(missing, [...bestEffort, ...first]));
  return [...choose(bestEffort, shortfallAfter(missing, [...first, ...second])), ...second, ...first];
}

/** Returns the rejection of a critical pod for which {@linkcode victimsFor} has found no set of pods. */
export function preemptionFailure(
  pod: Readonly<Pod>,
  others: readonly Readonly<Pod>[],
  node: Readonly<Node>,
): Rejection {
  const left = shortfallAfter(missingFor(pod, others, node), others.filter((each) => mayPreempt(pod, each)));
  const amounts = [...left].map(([name, nanos]) =>
    `(res: ${name}, q: ${nanos / (name === "cpu" ? 10n ** 6n : 10n ** 9n)}), `
  );
  return {
    reason: "UnexpectedAdmissionError",
    message:
      "Unexpected error while attempting to recover from admission failure: preemption: error finding a set of " +
      `pods to preempt: no set of running pods found to reclaim resources: [${amounts.join("")}]`,
  };
}

/** A critical pod preempts another critical one only if both have a priority, which a static pod may lack. */
function mayPreempt(critical: Readonly<Pod>, other: Readonly<Pod>): boolean {
  return !isCriticalPod(other) || (other.spec?.priority ?? Infinity) < (critical.spec?.priority ?? -Infinity);
}

function requestOf(pod: Readonly<Pod>, name: string): bigint {
  return name === "pods" ? 1_000_000_000n : podRequests(pod).get(name)?.nanos ?? 0n;
}

function missingFor(pod: Readonly<Pod>, others: readonly Readonly<Pod>[], node: Readonly<Node>): Shortfall {
  const allocatable = node.status?.allocatable ?? {};
  const missing = new Map<string, bigint>();
  for (const name of ["pods", ...podRequests(pod).keys()]) {
    const isUnchecked = allocatable[name] === undefined && (name === "pods" || name.includes("/"));
    if (isUnchecked || requestOf(pod, name) === 0n) continue;
    const used = others.reduce((sum, each) => sum + requestOf(each, name), 0n);
    const deficit = used + requestOf(pod, name) - parseQuantity(allocatable[name] ?? "0").nanos;
    if (deficit > 0n) missing.set(name, deficit);
  }
  return missing;
}

/** Returns the shortfall that remains after these pods are evicted. */
function shortfallAfter(missing: Shortfall, gone: readonly Readonly<Pod>[]): Shortfall {
  const left = new Map<string, bigint>();
  for (const [name, lack] of missing) {
    const rest = gone.reduce((sum, each) => sum - requestOf(each, name), lack);
    if (rest > 0n) left.set(name, rest);
  }
  return left;
}

function choose<T extends Readonly<Pod>>(from: readonly T[], missing: Shortfall): T[] {
  const chosen: T[] = [];
  const left = [...from];
  for (let need = missing; need.size > 0 && left.length > 0; need = shortfallAfter(missing, chosen)) {
    // Among pods that reduce the need equally, the smallest is chosen.
    const best = left.toSorted((a, b) => distance(need, a) - distance(need, b) || compareSizes(a, b))[0];
    if (best === undefined) break;
    chosen.push(best);
    left.splice(left.indexOf(best), 1);
  }
  return chosen;
}

/** Scores the shortfall that would remain after evicting `pod`. 0 means that it is fully covered. */
function distance(need: Shortfall, pod: Readonly<Pod>): number {
  let sum = 0;
  for (const [name, lack] of need) {
    const left = Number(lack - requestOf(pod, name)) / Number(lack);
    if (left > 0) sum += left * left;
  }
  return sum;
}

function compareSizes(a: Readonly<Pod>, b: Readonly<Pod>): number {
  return Number(requestOf(a, "memory") - requestOf(b, "memory") || requestOf(a, "cpu") - requestOf(b, "cpu"));
}
