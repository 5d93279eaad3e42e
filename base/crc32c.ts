/** CRC-32C (Castagnoli polynomial 0x1EDC6F41, reflected 0x82F63B78; RFC 3720 B.4), slicing by eight. */

const castagnoliTables: Int32Array = crcTables(0x82f63b78);

/** Returns eight tables of 256 entries in a row: table k holds the CRC of a byte followed by k zero bytes. */
export function crcTables(reflectedPolynomial: number): Int32Array {
  const all = new Int32Array(8 * 256);
  for (let byte = 0; byte < 256; byte++) {
    let crc = byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc & 1) !== 0 ? (crc >>> 1) ^ reflectedPolynomial : crc >>> 1;
    all[byte] = crc;
  }
  for (let at = 256; at < all.length; at++) {
    const previous = all[at - 256] as number;
    all[at] = (previous >>> 8) ^ (all[previous & 0xff] as number);
  }
  return all;
}

/** Returns an unsigned 32-bit checksum. `previous` chains calls: `crc32c(b, crc32c(a)) === crc32c(a + b)`. */
export function crc32c(bytes: Uint8Array, previous = 0): number {
  return slicedCrc(castagnoliTables, bytes, previous);
}

/** Returns the CRC of any 32-bit polynomial, given its {@linkcode crcTables}. */
export function slicedCrc(t: Int32Array, bytes: Uint8Array, previous: number): number {
  let crc = ~previous;
  let i = 0;
  for (const end = bytes.length - 7; i < end; i += 8) {
    crc ^= (bytes[i] as number) | ((bytes[i + 1] as number) << 8) | ((bytes[i + 2] as number) << 16) |
      ((bytes[i + 3] as number) << 24);
    crc = (t[1792 + (crc & 0xff)] as number) ^ (t[1536 + ((crc >>> 8) & 0xff)] as number) ^
      (t[1280 + ((crc >>> 16) & 0xff)] as number) ^ (t[1024 + (crc >>> 24)] as number) ^
      (t[768 + (bytes[i + 4] as number)] as number) ^ (t[512 + (bytes[i + 5] as number)] as number) ^
      (t[256 + (bytes[i + 6] as number)] as number) ^ (t[bytes[i + 7] as number] as number);
  }
  for (; i < bytes.length; i++) crc = (crc >>> 8) ^ (t[(crc ^ (bytes[i] as number)) & 0xff] as number);
  return ~crc >>> 0;
}
