import { toLatin1 } from "../../../base/bytes.ts";
import { maxTarHeaderBytes } from "../limits.ts";
import { parseNumericField } from "./header.ts";
import type { PaxRecord } from "./pax.ts";
import { TarError } from "./types.ts";

/** The data regions of a sparse file. The archive stores them back to back, without the holes. */
export interface SparseMap {
  /** The file's size, including its holes. */
  readonly sizeBytes: number;
  readonly parts: readonly SparsePart[];
}

export interface SparsePart {
  readonly offset: number;
  readonly length: number;
}

const newline = 0x0a;

function numberOf(text: string): number {
  const value = Number(text);
  if (!/^[0-9]{1,16}$/.test(text) || !Number.isSafeInteger(value)) {
    throw new TarError("A damaged tar archive: the map of a sparse file cannot be read");
  }
  return value;
}

function partsOf(numbers: readonly number[]): SparsePart[] {
  const parts: SparsePart[] = [];
  for (let i = 0; i + 1 < numbers.length; i += 2) parts.push({ offset: numbers[i] ?? 0, length: numbers[i + 1] ?? 0 });
  return parts;
}

/** Checks that the parts are ordered, lie within the file, and add up to `storedBytes`. @throws {TarError} */
export function checkSparseMap(map: SparseMap, storedBytes: number): SparseMap {
  let end = 0;
  let total = 0;
  for (const { offset, length } of map.parts) {
    if (offset < end) throw new TarError("A damaged tar archive: parts of a sparse file overlap");
    end = offset + length;
    total += length;
  }
  if (end > map.sizeBytes || total !== storedBytes) {
    throw new TarError("A damaged tar archive: the map of a sparse file does not fit its size");
  }
  return map;
}

/** Reads a GNU 0.0 or 0.1 sparse map from PAX records. Returns null for a non-sparse file. @throws {TarError} */
export function sparseMapFromPax(records: readonly PaxRecord[]): SparseMap | null {
  const last = new Map(records.map(([key, value]) => [key, toLatin1(value)]));
  const size = last.get("GNU.sparse.size");
  if (size === undefined) return null;
  const map = last.get("GNU.sparse.map");
  const numbers = map !== undefined
    ? map === "" ? [] : map.split(",").map(numberOf)
    : records.filter(([key]) => key === "GNU.sparse.offset" || key === "GNU.sparse.numbytes")
      .map(([, value]) => numberOf(toLatin1(value)));
  return { sizeBytes: numberOf(size), parts: partsOf(numbers) };
}

/** Parses a GNU 1.0 sparse map, which has one number per line: the count, then each offset and length. */
export class SparseMapParser {
  readBytes = 0;
  #text = "";
  #lines = 0;
  #expected = 0;

  /** Consumes a block. Returns the parts, or null if more blocks are needed. @throws {TarError} */
  add(block: Uint8Array): SparsePart[] | null {
    this.readBytes += block.length;
    if (this.readBytes > maxTarHeaderBytes) {
      throw new TarError("A tar archive with a long map of a sparse file is refused");
    }
    for (const byte of block) this.#lines += byte === newline ? 1 : 0;
    this.#text += toLatin1(block);
    if (this.#lines === 0) return null;
    if (this.#expected === 0) this.#expected = numberOf(this.#text.slice(0, this.#text.indexOf("\n"))) * 2 + 1;
    if (this.#lines < this.#expected) return null;
    return partsOf(this.#text.split("\n", this.#expected).slice(1).map(numberOf));
  }
}

/** Parses an old GNU sparse map (type `S`): 4 parts fit into the header, and 21 into each following block. */
export function parseOldGnuSparse(block: Uint8Array, isHeader: boolean): { parts: SparsePart[]; more: boolean } {
  const [start, count, flag] = isHeader ? [386, 4, 482] : [0, 21, 504];
  const parts: SparsePart[] = [];
  for (let at = start; at < start + count * 24 && block[at] !== 0; at += 24) {
    parts.push({ offset: parseNumericField(block, at, 12), length: parseNumericField(block, at + 12, 12) });
  }
  return { parts, more: block[flag] === 1 };
}
