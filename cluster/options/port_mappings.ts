import { isIpv4 } from "../../api/names.ts";
import { normalizeToAscii, parsePortNumber, ValueError } from "../../base/values/mod.ts";
import { maxMappings, type PortMapping } from "../model/mod.ts";

/** Mappings listen here by default, so that other machines reach a cluster only if its user says so. */
export const loopback = "127.0.0.1";

/**
 * Parses Docker's `[ADDRESS:][HOSTPORT:]PORT[/PROTOCOL]`. Both ports may be ranges of one length. Without a host port,
 * `hostPort` is 0.
 */
export function parsePortMappings(text: string): PortMapping[] {
  const [, address, host = "", node, protocol = "tcp"] =
    /^(?:(?:([^:/]*):)?([^:/]*):)?([^:/]+)(?:\/(\w+))?$/.exec(normalizeToAscii(text)) ?? [];
  if (node === undefined) throw new ValueError("Not a port mapping such as 8080:80, 5353:53/udp or 0.0.0.0:8443:443.");
  const listenAddress = parseListenAddress(address || loopback);
  const nodePorts = portRange(node);
  const hostPorts = ["", "0"].includes(host) ? nodePorts.map(() => 0) : portRange(host);
  if (hostPorts.length !== nodePorts.length) throw new ValueError("The two ranges of ports differ in length.");
  return nodePorts.map((nodePort, i) => ({
    listenAddress,
    hostPort: hostPorts[i] ?? 0,
    nodePort,
    ...parseProtocol(protocol),
  }));
}

export function parseListenAddress(text: string): string {
  const address = normalizeToAscii(text).replace(/^localhost$/i, loopback);
  if (!isIpv4(address)) throw new ValueError(`${address} is not an IPv4 address of this machine.`);
  return address;
}

export function parseProtocol(text: string): Pick<PortMapping, "protocol"> {
  const protocol = normalizeToAscii(text).toUpperCase();
  if (protocol !== "TCP" && protocol !== "UDP") throw new ValueError("Only TCP and UDP can be forwarded.");
  return protocol === "UDP" ? { protocol } : {};
}

function portRange(text: string): number[] {
  const [, from = text, to = from] = /^(\d+)-(\d+)$/.exec(text) ?? [];
  const first = parsePortNumber(from);
  const length = parsePortNumber(to) - parsePortNumber(from) + 1;
  if (length < 1 || length > maxMappings) {
    throw new ValueError(`A range ascends, and the limit is ${maxMappings} ports.`);
  }
  return Array.from({ length }, (_, i) => first + i);
}
