import type {
  LabelSelector,
  Namespace,
  NetworkPolicy,
  NetworkPolicyPeer,
  NetworkPolicyPort,
  Pod,
} from "../../api/gen/types.ts";
import { type Labels, matchesSelector, selectorFromObject } from "../../api/labels.ts";
import { isPodTerminal, isSidecar } from "../../api/pods.ts";
import type { Ipv4Range } from "../../base/ip.ts";
import type { Protocol } from "../types.ts";
import { ipv4ToNumber, isPort, parseCidrRange, subtractRanges } from "./addresses.ts";
import { protocolOf } from "./table.ts";

export interface PolicyObjects {
  readonly policies: readonly Readonly<NetworkPolicy>[];
  readonly pods: readonly Readonly<Pod>[];
  readonly namespaces: readonly Readonly<Namespace>[];
}

export type Direction = "ingress" | "egress";
export const directions: readonly Direction[] = ["egress", "ingress"];

/** NetworkPolicies resolved to addresses. Rules refer to groups by index, so pod churn changes only the groups. */
export interface Policies {
  /** The policies for each direction; null if there are none. */
  readonly rules: Readonly<Record<Direction, readonly Policy[] | null>>;
  /** For each selector, the addresses of the pods that it matches. */
  readonly groups: readonly ReadonlySet<string>[];
  /** For each port name and protocol, the port numbers by pod address. */
  readonly namedPorts: readonly ReadonlyMap<string, readonly number[]>[];
  readonly known: ReadonlySet<string>;
}

/** Isolates a group of pods in one direction, except for the traffic in `allows`. */
export interface Policy {
  readonly group: number;
  readonly allows: readonly AllowRule[];
}

/** Allows any of the peers on any of the ports. Null means all. */
export interface AllowRule {
  readonly peers: readonly (Ipv4Range | { readonly group: number })[] | null;
  readonly ports: readonly Ports[] | null;
}

export type Ports = { readonly protocol: Protocol } & (Ipv4Range | { readonly named: number });

/** Returns null if no policy exists. @see https://kubernetes.io/docs/concepts/services-networking/network-policies/ */
export function compilePolicies(objects: PolicyObjects): Policies | null {
  if (objects.policies.length === 0) return null;
  const index = new PodIndex(objects);
  const rules: Record<Direction, Policy[] | null> = { ingress: null, egress: null };
  for (const { metadata, spec = {} } of objects.policies) {
    const namespace = metadata?.namespace ?? "";
    const group = index.group(namespace, spec.podSelector ?? {});
    const allow = (peers: readonly NetworkPolicyPeer[] = [], ports: readonly NetworkPolicyPort[] = []) => ({
      peers: peers.length === 0 ? null : peers.flatMap((peer) => peersOf(peer, namespace, index)),
      ports: ports.length === 0 ? null : ports.flatMap((port) => portsOf(port, index) ?? []),
    });
    // The apiserver defaults `policyTypes`.
    if (spec.policyTypes?.includes("Ingress")) {
      (rules.ingress ??= []).push({ group, allows: (spec.ingress ?? []).map(({ from, ports }) => allow(from, ports)) });
    }
    if (spec.policyTypes?.includes("Egress")) {
      (rules.egress ??= []).push({ group, allows: (spec.egress ?? []).map(({ to, ports }) => allow(to, ports)) });
    }
  }
  return { rules, groups: index.groups, namedPorts: index.namedPorts, known: new Set(index.pods.keys()) };
}

function peersOf(peer: NetworkPolicyPeer, namespace: string, index: PodIndex): NonNullable<AllowRule["peers"]> {
  const { ipBlock, namespaceSelector, podSelector = {} } = peer;
  if (ipBlock === undefined) return [{ group: index.group(namespaceSelector ?? namespace, podSelector) }];
  const whole = parseCidrRange(ipBlock.cidr);
  const holes = (ipBlock.except ?? []).map(parseCidrRange);
  // Fail closed: if an `except` CIDR is invalid, the block allows nothing.
  return whole === null || !holes.every((hole) => hole !== null) ? [] : subtractRanges(whole, holes);
}

/** Converts a policy port. Returns null, which allows nothing, if it is invalid. */
function portsOf({ port, endPort, protocol: given }: NetworkPolicyPort, index: PodIndex): Ports | null {
  const protocol = protocolOf(given);
  if (typeof port === "string") return { protocol, named: index.namedPort(port, protocol) };
  if (port === undefined) return endPort === undefined ? { protocol, first: 0, last: 0xffff } : null;
  const last = endPort ?? port;
  return isPort(port) && isPort(last) && port <= last ? { protocol, first: port, last } : null;
}

/** Resolves selectors and named ports to pod addresses, caching the results across policies. */
class PodIndex {
  readonly groups: Set<string>[] = [];
  readonly namedPorts: Map<string, number[]>[] = [];
  /** The pods by their address. */
  readonly pods = new Map<string, Readonly<Pod>>();
  readonly #namespaces: PolicyObjects["namespaces"];
  /** Addresses by `namespace`, and by `namespace label=value`. */
  readonly #addresses = new Map<string, string[]>();
  readonly #cachedIndexes = new Map<string, number>();

  constructor({ pods, namespaces }: PolicyObjects) {
    this.#namespaces = namespaces;
    // The API may still show an old pod whose IP was reused, so prefer non-terminating, then newer pods.
    const claim = ({ metadata }: Pod) => `${metadata?.deletionTimestamp ? 0 : 1} ${metadata?.creationTimestamp}`;
    for (const pod of pods) {
      const ip = pod.status?.podIP ?? "";
      if (Number.isNaN(ipv4ToNumber(ip)) || pod.spec?.hostNetwork === true || isPodTerminal(pod)) continue;
      const other = this.pods.get(ip);
      if (other === undefined || claim(pod) > claim(other)) this.pods.set(ip, pod);
    }
    for (const [ip, { metadata }] of this.pods) {
      for (const key of indexKeys(metadata?.namespace ?? "", metadata?.labels)) {
        this.#addresses.getOrInsert(key, []).push(ip);
      }
    }
  }

  /** Returns the index of the group of matching pods. @param where a namespace name or selector */
  group(where: string | LabelSelector, selector: LabelSelector): number {
    return this.#cachedIndexes.getOrInsertComputed(JSON.stringify([where, selector]), () => {
      const matches = compileSelector(selector);
      const members = this.#namespacesOf(where).flatMap((namespace) =>
        indexKeys(namespace, selector.matchLabels).map((key) => this.#addresses.get(key) ?? [])
          .reduce((fewest, each) => each.length < fewest.length ? each : fewest)
          .filter((ip) => matches(this.pods.get(ip)?.metadata?.labels))
      );
      return this.groups.push(new Set(members)) - 1;
    });
  }

  namedPort(name: string, protocol: Protocol): number {
    return this.#cachedIndexes.getOrInsertComputed(`${name}/${protocol}`, () => {
      const found = new Map<string, number[]>();
      for (const [ip, { spec }] of this.pods) {
        for (const container of [...spec?.containers ?? [], ...spec?.initContainers?.filter(isSidecar) ?? []]) {
          const port = container.ports?.find((each) => each.name === name && protocolOf(each.protocol) === protocol);
          if (port !== undefined) found.getOrInsert(ip, []).push(port.containerPort);
        }
      }
      return this.namedPorts.push(found) - 1;
    });
  }

  #namespacesOf(where: string | LabelSelector): string[] {
    if (typeof where === "string") return [where];
    const isPicked = compileSelector(where);
    return this.#namespaces.flatMap(({ metadata }) => isPicked(metadata?.labels) ? metadata?.name ?? [] : []);
  }
}

function indexKeys(namespace: string, labels: Labels = {}): string[] {
  return [namespace, ...Object.entries(labels).map(([label, value]) => `${namespace} ${label}=${value}`)];
}

/** Compiles a selector. An invalid one matches nothing, so that other policies are still enforced. */
function compileSelector(object: LabelSelector): (labels: Labels | undefined) => boolean {
  try {
    const selector = selectorFromObject(object) ?? [];
    return (labels) => matchesSelector(selector, labels);
  } catch {
    return () => false;
  }
}
