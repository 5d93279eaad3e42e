import { addressBytes } from "./addresses.ts";
import { internetClass, recordTypes, type ResourceRecord } from "./message.ts";
import type { Name } from "./names.ts";

/** Constructors for resource records. */

function record(name: Name, type: number, ttlSeconds: number, data: ResourceRecord["data"]): ResourceRecord {
  return { name, type, class: internetClass, ttlSeconds, data };
}

function numbers(...values: readonly number[]): Uint8Array {
  return Uint8Array.from(values.flatMap((value) => [value >> 8 & 255, value & 255]));
}

/** Returns an A or AAAA record, or null if `address` is not an IP address. */
export function addressRecord(name: Name, address: string, ttlSeconds: number): ResourceRecord | null {
  const bytes = addressBytes(address);
  if (bytes === null) return null;
  return record(name, bytes.length === 4 ? recordTypes.A : recordTypes.AAAA, ttlSeconds, [bytes]);
}

export function pointerRecord(name: Name, target: Name, ttlSeconds: number): ResourceRecord {
  return record(name, recordTypes.PTR, ttlSeconds, [target]);
}

export function cnameRecord(name: Name, target: Name, ttlSeconds: number): ResourceRecord {
  return record(name, recordTypes.CNAME, ttlSeconds, [target]);
}

export function nameServerRecord(zone: Name, server: Name, ttlSeconds: number): ResourceRecord {
  return record(zone, recordTypes.NS, ttlSeconds, [server]);
}

export function textRecord(name: Name, text: string, ttlSeconds: number): ResourceRecord {
  const bytes = new TextEncoder().encode(text).subarray(0, 255);
  return record(name, recordTypes.TXT, ttlSeconds, [Uint8Array.of(bytes.length, ...bytes)]);
}

export interface ServiceTarget {
  readonly port: number;
  readonly target: Name;
  /** The SRV weight, relative to the other targets in the response. */
  readonly weight: number;
}

export function serviceRecord(name: Name, { port, target, weight }: ServiceTarget, ttlSeconds: number): ResourceRecord {
  return record(name, recordTypes.SRV, ttlSeconds, [numbers(0, weight, port), target]);
}

const maxSoaTtlSeconds = 300;

/** Builds an SOA record. @param ttlSeconds also used as the negative caching TTL (RFC 2308) */
export function soaRecord(zone: Name, serial: number, ttlSeconds: number): ResourceRecord {
  const times = [serial, 7200, 1800, 86_400, ttlSeconds];
  const bytes = numbers(...times.flatMap((value) => [value >>> 16, value & 0xffff]));
  return record(zone, recordTypes.SOA, Math.min(ttlSeconds, maxSoaTtlSeconds), [["ns", "dns", ...zone], [
    "hostmaster",
    ...zone,
  ], bytes]);
}
