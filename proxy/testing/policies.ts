import { BlockList } from "node:net";
import type { LabelSelector, NetworkPolicyPeer, NetworkPolicyPort } from "../../api/gen/types.ts";
import { matchesLabelSelector as matches } from "../../api/labels.ts";
import { prng } from "../../base/prng.ts";
import type { PolicyObjects } from "../core/policies.ts";
import type { Connection } from "../types.ts";

/** Evaluates NetworkPolicies naively. It is the independent test oracle for `compilePolicies` and the kernel rules. */
export function evaluate(
  { policies, pods, namespaces }: PolicyObjects,
  { from, to, protocol, port }: Connection,
): boolean {
  const podAt = (ip: string) => pods.find((pod) => pod.status?.podIP === ip);
  function isPeer({ ipBlock, podSelector = {}, namespaceSelector }: NetworkPolicyPeer, ip: string, home?: string) {
    if (ipBlock !== undefined) return isIn(ipBlock.cidr, ip) && !ipBlock.except?.some((cidr) => isIn(cidr, ip));
    const pod = podAt(ip)?.metadata;
    if (pod === undefined || !matches(podSelector, pod.labels)) return false;
    if (namespaceSelector === undefined) return pod.namespace === home;
    return matches(
      namespaceSelector,
      namespaces.find((each) => each.metadata?.name === pod.namespace)?.metadata?.labels,
    );
  }
  function isPort(wanted: NetworkPolicyPort) {
    if (wanted.protocol !== protocol) return false;
    if (wanted.port === undefined) return true;
    if (typeof wanted.port === "number") return port >= wanted.port && port <= (wanted.endPort ?? wanted.port);
    return podAt(to)?.spec?.containers.flatMap(({ ports = [] }) => ports)
      .some((each) => each.name === wanted.port && each.protocol === protocol && each.containerPort === port);
  }
  function isAllowed(type: "Ingress" | "Egress", own: string, other: string) {
    const pod = podAt(own)?.metadata;
    const selecting = policies.filter(({ metadata, spec }) =>
      metadata?.namespace === pod?.namespace && spec?.policyTypes?.includes(type) &&
      matches(spec.podSelector ?? {}, pod?.labels)
    );
    const allows = (peers: NetworkPolicyPeer[] = [], ports: NetworkPolicyPort[] = []) =>
      (peers.length === 0 || peers.some((peer) => isPeer(peer, other, pod?.namespace))) &&
      (ports.length === 0 || ports.some(isPort));
    return selecting.length === 0 ||
      selecting.some(({ spec }) =>
        type === "Ingress"
          ? spec?.ingress?.some((rule) => allows(rule.from, rule.ports))
          : spec?.egress?.some((rule) => allows(rule.to, rule.ports))
      );
  }
  return from === to || (isAllowed("Egress", from, to) && isAllowed("Ingress", to, from));
}

function isIn(cidr: string, ip: string): boolean {
  const [address = "", bits] = cidr.split("/");
  const list = new BlockList();
  list.addSubnet(address, Number(bits));
  return list.check(ip);
}

/** Generates pods at these addresses in three namespaces, with random labels, named ports and policies. */
export function randomObjects(seed: number, addresses: readonly string[]): PolicyObjects {
  const random = prng(seed);
  const oneOf = <T>(first: T, ...more: T[]): T => more[random.int(more.length + 1)] ?? first;
  const upTo = <T>(most: number, make: () => T) => Array.from({ length: random.int(most + 1) }, make);
  const labels = () => ({ app: oneOf("a", "b") });
  const selector = () =>
    oneOf<LabelSelector>({}, { matchLabels: labels() }, {
      matchExpressions: [{ key: "app", operator: "NotIn", values: ["a"] }],
    });
  const block = (bits: number) => `${oneOf("192.0.2.7", ...addresses)}/${bits}`;
  const peer = () =>
    oneOf<NetworkPolicyPeer>(
      { podSelector: selector() },
      { namespaceSelector: selector() },
      { podSelector: selector(), namespaceSelector: selector() },
      { ipBlock: { cidr: block(oneOf(0, 16, 24)), except: upTo(3, () => block(oneOf(25, 31, 32))) } },
    );
  const port = () => ({
    protocol: oneOf("TCP", "TCP", "UDP", "UDP", "SCTP"),
    ...oneOf<NetworkPolicyPort>({}, { port: oneOf(8080, 8081) }, { port: oneOf("web", "other") }, {
      port: 7000,
      endPort: oneOf(8079, 8080, 8081),
    }),
  });
  const names = ["x", "y", "z"];
  return {
    namespaces: names.map((name) => ({ metadata: { name, labels: labels() } })),
    pods: addresses.map((podIP, i) => ({
      metadata: { name: podIP, uid: `${seed}-${i}`, namespace: names[i % 3] ?? "", labels: labels() },
      spec: {
        containers: [{
          name: "c",
          ports: [{ name: "web", containerPort: oneOf(8080, 8081), protocol: oneOf("TCP", "UDP") }],
        }],
      },
      status: { podIP },
    })),
    policies: Array.from({ length: 3 + random.int(4) }, (_, i) => ({
      metadata: { name: `p${i}`, namespace: oneOf("x", "y", "z") },
      spec: {
        podSelector: selector(),
        policyTypes: oneOf(["Ingress"], ["Egress"], ["Ingress", "Egress"]),
        ingress: upTo(2, () => ({ from: upTo(2, peer), ports: upTo(2, port) })),
        egress: upTo(2, () => ({ to: upTo(2, peer), ports: upTo(2, port) })),
      },
    })),
  };
}

/** Lists every connection between two addresses, for each protocol and port that {@linkcode randomObjects} uses. */
export function connectionsAmong(addresses: readonly string[]): Connection[] {
  const protocolPorts = (["TCP", "UDP"] as const).flatMap((protocol) =>
    [8080, 8081].map((port) => ({ protocol, port }))
  );
  return addresses.flatMap((from) => addresses.flatMap((to) => protocolPorts.map((way) => ({ from, to, ...way }))));
}
