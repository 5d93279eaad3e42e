import { formatIpv4, parseIpv4Range, parseIpv4Sloppy } from "../../base/ip.ts";

/** The IPv4 addresses of one CIDR, given out lowest first from where the last one was given; the first 2 are kept back. */
export interface AddressPool {
  /** `wanted` when it is free and inside; otherwise any; null when all are taken. */
  take(wanted?: string): string | null;
  /** Idempotent. */
  free(address: string): void;
  readonly taken: number;
}

/** The network's own address and the one that a bridge would have. */
const reserved = 2;

/** @param cidr `127.64.16.0/24`; throws RangeError for anything else */
export function createAddressPool(cidr: string): AddressPool {
  const { first, last } = parseIpv4Range(cidr) ?? { first: 0, last: 0 };
  const size = last - first + 1;
  if (size < 4 || size > 2 ** 24) throw new RangeError(`Not an IPv4 range: ${cidr}`);
  const offsetOf = (address: string) => (parseIpv4Sloppy(address) ?? -1) - first;
  const used = new Set<number>();
  let next = reserved;
  return {
    get taken() {
      return used.size;
    },
    take(wanted) {
      const offset = wanted === undefined ? -1 : offsetOf(wanted);
      if (offset >= reserved && offset < size - 1 && !used.has(offset)) {
        used.add(offset);
        return formatIpv4(first + offset);
      }
      const usable = size - 1 - reserved; // the last is the broadcast address
      for (let tried = 0; tried < usable; tried++) {
        const candidate = next;
        next = next + 1 >= size - 1 ? reserved : next + 1;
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
