import type { PortMapping } from "./spec.ts";

/** The maximum number of port mappings, which is enough to map the whole NodePort range. */
export const maxMappings = 4_096;

/** Returns a mapping's end on the host, which identifies it, such as `127.0.0.1:8080` or `0.0.0.0:5353/udp`. */
export function hostEndOf({ listenAddress, hostPort, protocol }: PortMapping): string {
  return `${listenAddress}:${hostPort}${protocol === "UDP" ? "/udp" : ""}`;
}

export class PortConflictDetector {
  /** The addresses that are taken, by port and protocol. */
  readonly #addresses = new Map<string, Set<string>>();
  #count = 0;

  /** Records a mapping. Returns why it conflicts with the earlier ones, or null. */
  add({ listenAddress, hostPort, protocol }: PortMapping): string | null {
    if (++this.#count > maxMappings) return `too many port mappings: the limit is ${maxMappings}`;
    if (hostPort === 0) return null;
    const taken = this.#addresses.getOrInsert(`${hostPort}/${protocol}`, new Set());
    if (taken.has(listenAddress) || taken.has("0.0.0.0") || (listenAddress === "0.0.0.0" && taken.size > 0)) {
      return `port ${hostPort} of ${listenAddress} is mapped already`;
    }
    taken.add(listenAddress);
    return null;
  }
}
