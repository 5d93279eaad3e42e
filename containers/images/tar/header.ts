import { toLatin1 } from "../../../base/bytes.ts";
import { blockBytes, TarError } from "./types.ts";

/** The fields of one header block, without the overrides from extended headers. */
export interface TarHeader {
  readonly path: string;
  /** The typeflag character. The legacy NUL flag is normalized to `0`. */
  readonly type: string;
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
  readonly sizeBytes: number;
  readonly modifiedSeconds: number;
  readonly link: string;
  readonly major: number;
  readonly minor: number;
}

const checksumAt = 148;
const blank = " ".charCodeAt(0);

function textAt(block: Uint8Array, at: number, length: number): string {
  const field = block.subarray(at, at + length);
  const end = field.indexOf(0);
  return toLatin1(end < 0 ? field : field.subarray(0, end));
}

/** Parses a numeric field: octal, or GNU base-256 for values that do not fit. */
export function parseNumericField(block: Uint8Array, at: number, length: number): number {
  const first = block[at] ?? 0;
  if ((first & 0x80) !== 0) {
    // The top bit marks base-256, and the remaining bits are two's complement.
    let value = (first & 0x40) === 0 ? first & 0x7f : first - 0x100;
    for (let i = at + 1; i < at + length; i++) value = value * 256 + (block[i] ?? 0);
    if (!Number.isSafeInteger(value)) throw new TarError("Not a tar archive: a number in a header is too large");
    return value;
  }
  const digits = textAt(block, at, length).trim();
  if (!/^[0-7]*$/.test(digits)) throw new TarError("Not a tar archive: a header has letters where a number belongs");
  return digits === "" ? 0 : parseInt(digits, 8);
}

/** Verifies the checksum, accepting both unsigned and signed byte sums, since tar implementations differ. */
function hasValidChecksum(block: Uint8Array): boolean {
  let unsigned = 0;
  let signed = 0;
  for (let i = 0; i < blockBytes; i++) {
    const byte = i >= checksumAt && i < checksumAt + 8 ? blank : block[i] ?? 0;
    unsigned += byte;
    signed += byte > 127 ? byte - 256 : byte;
  }
  const expected = parseNumericField(block, checksumAt, 8);
  return expected === unsigned || expected === signed;
}

/** Decodes a header. Returns null for the all-zero block that ends an archive. @throws {TarError} */
export function decodeHeader(block: Uint8Array): TarHeader | null {
  if (block[0] === 0 && block.every((byte) => byte === 0)) return null;
  if (!hasValidChecksum(block)) {
    throw new TarError("Not a tar archive, or a damaged one: the checksum of a header is wrong");
  }
  const type = String.fromCharCode(block[156] || "0".charCodeAt(0));
  const name = textAt(block, 0, 100);
  const isPosix = textAt(block, 257, 6) === "ustar"; // The GNU format stores times where POSIX has the prefix.
  const prefix = isPosix ? textAt(block, 345, 155) : "";
  return {
    path: prefix === "" ? name : `${prefix}/${name}`,
    type: type === "0" && block[156] === 0 && name.endsWith("/") ? "5" : type,
    mode: parseNumericField(block, 100, 8) & 0o7777,
    uid: parseNumericField(block, 108, 8),
    gid: parseNumericField(block, 116, 8),
    sizeBytes: parseNumericField(block, 124, 12),
    modifiedSeconds: parseNumericField(block, 136, 12),
    link: textAt(block, 157, 100),
    // Old tar implementations leave garbage in these fields for non-devices.
    major: type === "3" || type === "4" ? parseNumericField(block, 329, 8) : 0,
    minor: type === "3" || type === "4" ? parseNumericField(block, 337, 8) : 0,
  };
}
