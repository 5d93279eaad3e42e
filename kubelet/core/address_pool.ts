import { formatIpv4, parseIpv4Range, parseIpv4Sloppy } from "../../base/ip.ts";

/** Allocates the IPv4 addresses of one CIDR in round-robin order. The first two are reserved. */
export interface AddressPool {
  /** Allocates `wanted` if it is free and in range, and otherwise any address. Returns null if none is free. */
  take(wanted?: string): string | null;
  /** Releases an address. It is idempotent. */
  free(address: string): void;
  readonly taken: number;
}

/** The number of reserved addresses: the network address and the gateway. */
const reservedCount = 2;

/** @param cidr an IPv4 CIDR such as `127.64.16.0/24` @throws {RangeError} if it is invalid */
export function createAddressPool(cidr: string): AddressPool {
  const { first, last } = parseIpv4Range(cidr) ?? { first: 0, last: 0 };
  const size = last - first + 1;
  if (size < 4 || size > 2 ** 24) throw new RangeError(`Not an IPv4 range: ${cidr}`);
  const offsetOf = (address: string) => (parseIpv4Sloppy(address) ?? -1) - first;
  const used = new Set<number>();
  let next = reservedCount;
  return {
    get taken() {
      return used.size;
    },
    take(wanted) {
      const offset = wanted === undefined ? -1 : offsetOf(wanted);
      if (offset >= reservedCount && offset < size - 1 && !used.has(offset)) {
        used.add(offset);
        return formatIpv4(first + offset);
      }
      const usable = size - 1 - reservedCount; // The last address is the broadcast address.
      for (let tried = 0; tried < usable; tried++) {
        const candidate = next;
        next = next + 1 >= size - 1 ? reservedCount : next + 1;
        if (used.has(candidate)) continue;
        used.add(candidate);
        return formatIpv4(first + candidate);
      }
      return null;
    },
    free(address) {
      used.delete(offsetOf(address));
    },
  };
}
