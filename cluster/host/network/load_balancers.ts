/** Finds the LoadBalancer Service behind a port mapping, as k3s's ServiceLB opens a Service's ports on its nodes. */
import type { Service } from "../../../api/gen/types.ts";
import { compareStrings } from "../../../api/go_text.ts";
import type { PortMapping } from "../../model/mod.ts";

/** Returns the values under which an informer indexes a Service, so that a connection need not scan all Services. */
export function loadBalancerPortsOf({ spec }: Readonly<Service>): string[] {
  if (spec?.type !== "LoadBalancer" || spec.loadBalancerClass !== undefined) return [];
  return (spec.ports ?? []).map(({ port, protocol }) => portKey(port, protocol));
}

function sourceRangesOf({ metadata, spec }: Readonly<Service>): string[] {
  const annotated = metadata?.annotations?.["service.beta.kubernetes.io/load-balancer-source-ranges"]?.split(",");
  const ranges = spec?.loadBalancerSourceRanges?.length ? spec.loadBalancerSourceRanges : annotated ?? [];
  return ranges.map((range) => range.trim()).filter(Boolean);
}

function portKey(port: number, protocol = "TCP"): string {
  return `${port}/${protocol}`;
}

/**
 * Returns the address of the Service that a mapping leads to. As in k3s, the oldest Service with the port has it.
 * @param withPort returns the Services for which {@linkcode loadBalancerPortsOf} gives this value
 */
export function loadBalancerAddressOf(
  { nodePort, protocol, listenAddress }: PortMapping,
  withPort: (key: string) => readonly Readonly<Service>[],
): string | undefined {
  const rank = ({ metadata }: Readonly<Service>) =>
    `${metadata?.creationTimestamp} ${metadata?.namespace} ${metadata?.name}`;
  const [oldest] = withPort(portKey(nodePort, protocol)).toSorted((a, b) => compareStrings(rank(a), rank(b)));
  // The proxies do not enforce source ranges, so other machines must not reach a Service that has them.
  const ranges = oldest === undefined ? [] : sourceRangesOf(oldest);
  const isRestricted = ranges.length > 0 && !ranges.includes("0.0.0.0/0");
  if (isRestricted && !listenAddress.startsWith("127.")) return undefined;
  return oldest?.status?.loadBalancer?.ingress?.[0]?.ip;
}
