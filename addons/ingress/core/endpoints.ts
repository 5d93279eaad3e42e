import type { EndpointSlice } from "../../../api/gen/types.ts";

/**
 * Returns `host:port` of a Service port's ready endpoints, or else of its terminating endpoints that are still serving.
 * IPv4 is preferred for dual-stack Services.
 */
export function endpointsOf(
  slices: readonly Readonly<EndpointSlice>[],
  portName: string,
  mayDial: (address: string) => boolean,
): string[] {
  for (const family of ["IPv4", "IPv6"]) {
    const ready = new Set<string>();
    const ending = new Set<string>();
    for (const { addressType, ports, endpoints } of slices) {
      const port = ports?.find(({ name = "", protocol = "TCP" }) => name === portName && protocol === "TCP")?.port;
      if (addressType !== family || !port) continue;
      for (const { addresses: [address], conditions } of endpoints ?? []) {
        if (address === undefined || !mayDial(address)) continue;
        const hostPort = `${family === "IPv6" ? `[${address}]` : address}:${port}`;
        if (conditions?.ready !== false) ready.add(hostPort);
        else if (conditions.serving && conditions.terminating) ending.add(hostPort);
      }
    }
    if (ready.size + ending.size > 0) return [...ready.size > 0 ? ready : ending];
  }
  return [];
}

/** Returns whether an address is in 100.64.0.0/10. Simulated pods use that range, but real hosts may too. */
export function isSimulatedAddress(address: string): boolean {
  const [first, second = 0] = address.split(".").map(Number);
  return first === 100 && second >= 64 && second < 128;
}
