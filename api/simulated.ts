import { ipText, parseIpWithEmbeddedIpv4 } from "../base/ip.ts";

/** Labels nodes that only simulate pods. Workloads that must really run avoid these nodes. */
export const hollowNodeLabel = "sauropod.dev/hollow";

/** The addresses that a test server gives to LoadBalancer Services. RFC 2544 reserves them for tests. */
export const simulatedBalancerCidr = "198.18.0.0/16";

/** The range of the IPv6 addresses of dual-stack simulated nodes and their pods. */
export const simulatedIpv6Cidr = "fd00:64::/96";

/** Returns the IPv6 address or CIDR that is paired with an IPv4 one, which forms its last 32 bits. */
function pairedIpv6(ipv4: string): string {
  const [address = "", prefix] = ipv4.split("/");
  const ip = parseIpWithEmbeddedIpv4(`fd00:64::${address}`);
  return (ip === undefined ? "" : ipText(ip)) + (prefix === undefined ? "" : `/${96 + Number(prefix)}`);
}

/** Returns an IPv4 address or CIDR, followed on a dual-stack node by its IPv6 pair. */
export function addressesPerFamily(ipv4: string, node: { readonly isDualStack?: boolean | undefined }): string[] {
  return node.isDualStack ? [ipv4, pairedIpv6(ipv4)] : [ipv4];
}
