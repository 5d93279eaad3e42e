import { cidrText, CidrValue, clearHostBits, ipText, IpValue, isUsableHostAddress } from "../../base/ip.ts";
import * as limits from "../limits.ts";
import type { Service } from "../../api/gen/types.ts";
import { compareStrings, quote } from "../../api/go_text.ts";
import { services } from "../../api/resources.ts";
import { type Action, compareByCreation, type Decision, eventsFor, makeDecision, setFinalizer } from "./action.ts";

export const loadBalancerFinalizer = "service.kubernetes.io/load-balancer-cleanup";

export interface LoadBalancerView {
  readonly service: Readonly<Service>;
  readonly range: CidrValue;
  /** Returns the Services whose status has this address. Statuses are the only record of allocations. */
  holders(address: string): readonly Readonly<Service>[];
  /** Whether some Service names the address as its `loadBalancerIP`. */
  isAskedFor(address: string): boolean;
}

/** Returns whether the Service needs an address from us. A `loadBalancerClass` selects another implementation. */
export function wantsLoadBalancer({ metadata, spec }: Readonly<Service>): boolean {
  return spec?.type === "LoadBalancer" && spec.loadBalancerClass === undefined &&
    metadata?.deletionTimestamp === undefined;
}

export function ingressAddresses(service: Readonly<Service>): string[] {
  return (service.status?.loadBalancer?.ingress ?? []).flatMap(({ ip }) => ip ?? []);
}

/** Plans one step of allocating or releasing a Service's address, with the Events of k8s.io/cloud-provider. */
export function reconcileLoadBalancer(view: LoadBalancerView): Decision {
  const { service, range } = view;
  const makeEvent = eventsFor(services, service);
  const ingressEntries = service.status?.loadBalancer?.ingress ?? [];
  const current = ingressAddresses(service).find((address) => isUsableHostAddress(range, address));
  if (!wantsLoadBalancer(service)) return makeDecision(release(service, current));
  // Another implementation, such as MetalLB, has set an address. Leave it, or both would keep overwriting it.
  if (current === undefined && ingressEntries.length > 0) return makeDecision([]);
  const addFinalizer = setFinalizer(services, service, loadBalancerFinalizer, true);
  if (addFinalizer.length > 0) return makeDecision(addFinalizer);
  const choice = choose(view, current);
  if ("refused" in choice) {
    const message = `Error syncing load balancer: failed to ensure load balancer: ${choice.refused}`;
    return makeDecision([
      { kind: "announce", event: makeEvent("Warning", "SyncLoadBalancerFailed", message) },
      ...(current === undefined ? [] : [publish(service, null)]),
    ], limits.loadBalancerRetryMs);
  }
  if (choice.address === current) return makeDecision([]);
  return makeDecision([
    { kind: "announce", event: makeEvent("Normal", "EnsuringLoadBalancer", "Ensuring load balancer") },
    publish(service, choice.address),
    { kind: "announce", event: makeEvent("Normal", "EnsuredLoadBalancer", "Ensured load balancer") },
  ]);
}

function release(service: Readonly<Service>, current: string | undefined): Action[] {
  const removeFinalizer = setFinalizer(services, service, loadBalancerFinalizer, false);
  if (removeFinalizer.length === 0 || service.spec?.loadBalancerClass !== undefined) return [];
  if (current !== undefined) return [publish(service, null)];
  const say = eventsFor(services, service);
  return [
    { kind: "announce", event: say("Normal", "DeletingLoadBalancer", "Deleting load balancer") },
    ...removeFinalizer,
    { kind: "announce", event: say("Normal", "DeletedLoadBalancer", "Deleted load balancer") },
  ];
}

function choose(view: LoadBalancerView, current: string | undefined): { address: string } | { refused: string } {
  const { service, range } = view;
  /** A lost write response can leave two Services with the same address. The older one keeps it. */
  function isAssignable(address: string): boolean {
    const [first = service] = view.holders(address).toSorted((a, b) =>
      compareByCreation(a, b) || compareStrings(a.metadata?.namespace ?? "", b.metadata?.namespace ?? "")
    );
    return first.metadata?.uid === service.metadata?.uid;
  }
  const requestedIp = service.spec?.loadBalancerIP ?? "";
  if (requestedIp !== "") {
    if (!isUsableHostAddress(range, requestedIp)) {
      return { refused: `loadBalancerIP ${quote(requestedIp)} is not in ${cidrText(range)}` };
    }
    return isAssignable(requestedIp)
      ? { address: requestedIp }
      : { refused: `loadBalancerIP ${quote(requestedIp)} is in use` };
  }
  if (current !== undefined && isAssignable(current)) return { address: current };
  const { bits, width } = clearHostBits(range).address;
  for (let next = bits + 1n;; next++) {
    const address = ipText(new IpValue(next, width));
    if (!isUsableHostAddress(range, address)) return { refused: `no address of ${cidrText(range)} is free` };
    if (view.holders(address).length === 0 && !view.isAskedFor(address)) return { address };
  }
}

function publish(object: Readonly<Service>, ip: string | null): Action {
  const patch = { status: { loadBalancer: { ingress: ip === null ? null : [{ ip, ipMode: "VIP" }] } } };
  return { kind: "patch", info: services, object, subresource: "status", patch };
}
