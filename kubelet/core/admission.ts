import type { Node, Pod } from "../../api/gen/types.ts";
import { compileAffinity, matchesRequiredAffinity } from "../../api/node_selector.ts";
import { findUntoleratedTaint, isStaticPod, podRequests } from "../../api/pods.ts";
import {
  addQuantities,
  compareQuantities,
  integerValue,
  milliValue,
  parseQuantity,
  type Quantity,
  quantityFromInteger,
  subtractQuantities,
} from "../../api/quantity.ts";
import { hostPortsOf } from "./isolation.ts";
import type { HostPort } from "./isolation_types.ts";

export interface Rejection {
  readonly reason: string;
  readonly message: string;
}

const osLabel = "kubernetes.io/os";
/** The resources that upstream checks first, in its order. */
const firstResources = ["cpu", "memory", "ephemeral-storage"];

/**
 * Checks whether `pod` fits on the node alongside the running and admitted `others`. Returns null, or a rejection with
 * upstream's reason, such as `OutOfcpu`, `NodeAffinity` or `NodePorts`. @see upstream's GeneralPredicates
 */
export function admit(
  pod: Readonly<Pod>,
  others: readonly Readonly<Pod>[],
  node: Readonly<Node>,
): Rejection | null {
  return checkOs(pod, node) ?? checkResources(pod, others, node) ?? checkPredicates(pod, others, node);
}

/** Like {@linkcode admit}, for a pod that may preempt others to get its resources. */
export function admitWithoutResources(
  pod: Readonly<Pod>,
  others: readonly Readonly<Pod>[],
  node: Readonly<Node>,
): Rejection | null {
  return checkOs(pod, node) ?? checkPredicates(pod, others, node);
}

/** A simulated node may stand for one with another operating system, so the node's label counts. */
function checkOs({ metadata, spec }: Readonly<Pod>, node: Readonly<Node>): Rejection | null {
  const os = node.metadata?.labels?.[osLabel] ?? "linux";
  if ((metadata?.labels?.[osLabel] ?? os) !== os) {
    const message = `Failed to admit pod as the \`${osLabel}\` label doesn't match node label`;
    return { reason: "PodOSSelectorNodeLabelDoesNotMatch", message };
  }
  if ((spec?.os?.name ?? os) === os) return null;
  return { reason: "PodOSNotSupported", message: "Failed to admit pod as the OS field doesn't match node OS" };
}

export function checkResources(
  pod: Readonly<Pod>,
  others: readonly Readonly<Pod>[],
  node: Readonly<Node>,
): Rejection | null {
  const allocatable = node.status?.allocatable ?? {};
  const capacity = Number(allocatable.pods ?? "110");
  if (others.length + 1 > capacity) return insufficientResource("pods", 1, others.length, capacity);
  const requests = podRequests(pod);
  for (const name of new Set([...firstResources, ...[...requests.keys()].sort()])) {
    const requestedAmount = requests.get(name);
    if (requestedAmount === undefined || requestedAmount.nanos <= 0n) continue;
    // An extended resource that the node does not advertise may be managed cluster-wide, so it is not checked.
    if (allocatable[name] === undefined && name.includes("/")) continue;
    const total = parseQuantity(allocatable[name] ?? "0");
    let used: Quantity = quantityFromInteger(0);
    for (const other of others) {
      const each = requestsOf(other).get(name);
      if (each !== undefined) used = addQuantities(used, each);
    }
    if (compareQuantities(requestedAmount, subtractQuantities(total, used)) > 0) {
      const value = name === "cpu" ? milliValue : integerValue;
      return insufficientResource(name, value(requestedAmount), value(used), value(total));
    }
  }
  return null;
}

/** Each admission sums the requests of all other pods on the node. */
const requestsBySpec = new WeakMap<object, ReadonlyMap<string, Quantity>>();

function requestsOf(pod: Readonly<Pod>): ReadonlyMap<string, Quantity> {
  return requestsBySpec.getOrInsertComputed(pod.spec ?? pod, () => podRequests(pod));
}

function insufficientResource(resource: string, requested: number, used: number, capacity: number): Rejection {
  const amounts = `requested: ${requested}, used: ${used}, capacity: ${capacity}`;
  return { reason: `OutOf${resource}`, message: `Node didn't have enough resource: ${resource}, ${amounts}` };
}

function checkPredicates(pod: Readonly<Pod>, others: readonly Readonly<Pod>[], node: Readonly<Node>): Rejection | null {
  if (!matchesRequiredAffinity(compileAffinity(pod), node)) {
    return predicateFailure("NodeAffinity", "node(s) didn't match Pod's node affinity/selector");
  }
  const ports = hostPortsOf(pod);
  if (ports.length > 0) {
    const taken = others.flatMap(hostPortsOf);
    if (ports.some((port) => taken.some((each) => collide(port, each)))) {
      return predicateFailure("NodePorts", "node(s) didn't have free ports for the requested pod ports");
    }
  }
  // Static pods are exempt from taints.
  if (isStaticPod(pod)) return null;
  if (findUntoleratedTaint(node.spec?.taints, pod.spec?.tolerations, ["NoExecute"]) === undefined) return null;
  return predicateFailure("TaintToleration", "node(s) had taints that the pod didn't tolerate");
}

function predicateFailure(predicate: string, why: string): Rejection {
  return { reason: predicate, message: `Predicate ${predicate} failed: ${why}` };
}

function collide(a: HostPort, b: HostPort): boolean {
  if (a.hostPort !== b.hostPort || a.protocol !== b.protocol) return false;
  const isAny = (ip: string) => ip === "" || ip === "0.0.0.0" || ip === "::";
  return a.hostIP === b.hostIP || isAny(a.hostIP) || isAny(b.hostIP);
}
