import { dnsPort } from "../limits.ts";
import type { LocalNode, PodRanges, Protocol } from "../types.ts";
import { cidrMatcher } from "./addresses.ts";
import type { Endpoint, Route } from "./table.ts";

/** An address whose connections the kernel forwards to endpoints. */
export interface KernelRoute {
  readonly ip: string;
  readonly port: number;
  readonly protocol: Protocol;
  readonly endpoints: readonly Endpoint[];
  /** Open UDP flows stay with these endpoints. */
  readonly serving?: readonly Endpoint[] | undefined;
  /** Overrides `endpoints` for the pods of these nodes. */
  readonly byNode: ReadonlyMap<string, readonly Endpoint[]> | null;
}

export interface RouteSplit {
  readonly targets: readonly KernelRoute[];
  /** The routes that the userspace proxies still listen for. */
  readonly carried: readonly Route[];
}

/**
 * Splits a Service's routes between the kernel and the userspace proxies. The proxies handle session affinity; loopback
 * endpoints, which the kernel cannot route to from pods; and non-pod traffic to external IPs, so that a Service cannot
 * hijack the machine's own outbound connections. While new pods are blocked (`holdsPods`) they also handle DNS, because
 * they can delay a query that the kernel would drop.
 */
export function routeSplitter(
  ranges: PodRanges,
): (routes: readonly Route[], nodes: readonly LocalNode[], holdsPods: boolean) => RouteSplit {
  const isInside = cidrMatcher([ranges.clusterCidr, ranges.serviceCidr]);
  const isBalancer = cidrMatcher([ranges.balancerCidr]);
  const isOnLoopback = cidrMatcher(["127.0.0.0/8", ranges.controlPlaneCidr ?? ""]);
  return (routes, nodes, holdsPods) => {
    const needsProxy = (ip: string) =>
      isOnLoopback(ip) || nodes.some(({ address, isIsolated }) => isIsolated === true && address === ip);
    const targets: KernelRoute[] = [];
    const userspaceRoutes: Route[] = [];
    for (const route of routes) {
      const { port, protocol, endpoints, serving } = route;
      const mayWait = holdsPods && protocol === "UDP" && port === dnsPort;
      if (mayWait || route.affinityMs > 0 || endpoints.some(({ ip }) => needsProxy(ip))) {
        userspaceRoutes.push(route);
        continue;
      }
      const common = { port, protocol, endpoints, serving, byNode: null, ip: route.clusterIP };
      targets.push({ ...common, byNode: route.internalByNode });
      for (const { name, address } of route.nodePort === 0 ? [] : nodes) {
        const localEndpoints = route.externalByNode?.get(name) ?? endpoints;
        targets.push({ ...common, ip: address, port: route.nodePort, endpoints: localEndpoints });
      }
      for (const ip of route.externalIPs) if (isBalancer(ip) || !isInside(ip)) targets.push({ ...common, ip });
      const externalIPs = route.externalIPs.filter((ip) => !isBalancer(ip));
      if (externalIPs.length > 0) userspaceRoutes.push({ ...route, clusterIP: "", nodePort: 0, externalIPs });
    }
    return { targets, carried: userspaceRoutes };
  };
}

/** Assigns addresses to Services. If several claim one address, the first by name wins, regardless of event order. */
export class AddressOwners {
  readonly #byService = new Map<string, readonly string[]>();
  readonly #byAddress = new Map<string, { readonly service: string; readonly target: KernelRoute }[]>();

  /** Replaces a Service's targets. @returns the addresses that may have changed, as `ip:port/protocol` */
  set(service: string, targets: readonly KernelRoute[]): string[] {
    const old = this.#byService.get(service) ?? [];
    for (const address of old) {
      const others = this.#byAddress.get(address)?.filter((claim) => claim.service !== service) ?? [];
      if (others.length === 0) this.#byAddress.delete(address);
      else this.#byAddress.set(address, others);
    }
    const addresses = targets.map((target) => {
      const address = `${target.ip}:${target.port}/${target.protocol}`;
      this.#byAddress.getOrInsert(address, []).push({ service, target });
      return address;
    });
    if (addresses.length === 0) this.#byService.delete(service);
    else this.#byService.set(service, addresses);
    return [...old, ...addresses];
  }

  get(address: string): KernelRoute | undefined {
    return this.#byAddress.get(address)?.reduce((first, each) => each.service < first.service ? each : first).target;
  }

  addresses(): Iterable<string> {
    return this.#byAddress.keys();
  }
}
