/** Checks whether this machine can hold the API's virtual IP. `machines/virtual_ip.ts` assigns it. */
import { isIpv4 } from "../../../api/names.ts";
import { isUsableHostAddress, parseCidr } from "../../../base/ip.ts";

const probeMs = 1_000;

export function findInterfaceByAddress(
  address: string,
  links = Deno.networkInterfaces(),
): Deno.NetworkInterfaceInfo | undefined {
  return links.find((each) => each.address === address);
}

/** Returns why the machine at `listen` cannot hold the virtual IP, or null if it can. */
export function whyNotHoldable(virtualIp: string, listen: string, links = Deno.networkInterfaces()): string | null {
  if (!isIpv4(virtualIp)) return "it is not an IPv4 address";
  const link = findInterfaceByAddress(listen, links);
  const subnet = parseCidr(link?.cidr ?? "");
  if (link === undefined || subnet === undefined) return `this machine does not have the address ${listen}`;
  if (virtualIp === listen) return "it is this machine's own address";
  if (/^[0:]*$/.test(link.mac)) return `${link.name} is not an Ethernet link, so ARP cannot announce it`;
  return isUsableHostAddress(subnet, virtualIp) ? null : `it is not a host address in the subnet of ${link.cidr}`;
}

/** Returns true if a host accepts or refuses the connection. A host that drops packets goes undetected. */
async function isReachable(hostname: string, port: number): Promise<boolean> {
  try {
    (await Deno.connect({ hostname, port, signal: AbortSignal.timeout(probeMs) })).close();
    return true;
  } catch (error) {
    return error instanceof Deno.errors.ConnectionRefused;
  }
}

/** Returns why a cluster with no running machine cannot claim the virtual IP, or null if it can. */
export async function virtualIpClaimProblem(virtualIp: string, listen: string, port: number): Promise<string | null> {
  return whyNotHoldable(virtualIp, listen) ?? (await isReachable(virtualIp, port) ? "a host answers there" : null);
}
