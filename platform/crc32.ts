import { crcTables, slicedCrc } from "../base/crc32c.ts";
import { builtinModule } from "./runtime.ts";

const implementation = builtinModule("node:zlib")?.crc32 ?? portableCrc32();

/**
 * Returns the CRC-32 used by zip and PNG (ISO-HDLC, polynomial 0x04C11DB7) as an unsigned integer. Outside a browser
 * it runs natively: ten times as fast as `base/crc32c.ts` on 128 KiB, and no slower on a few bytes.
 * @param previous the checksum of the preceding data: `crc32(b, crc32(a)) === crc32(a + b)`
 */
export function crc32(bytes: Uint8Array, previous = 0): number {
  return implementation(bytes, previous);
}

/** Returns the implementation for browsers. */
export function portableCrc32(): (bytes: Uint8Array, previous: number) => number {
  const tables = crcTables(0xedb88320);
  return (bytes, previous) => slicedCrc(tables, bytes, previous);
}
