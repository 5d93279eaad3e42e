import { shortLivedPool } from "../../base/byte_pool.ts";
import { fromLatin1, toLatin1 } from "../../base/bytes.ts";
import { DynamicTable, type Field, fieldSize, staticTable } from "./hpack_table.ts";
import { decodeHuffman, encodeHuffman, huffmanLength } from "./huffman.ts";

/** An invalid header block. The HPACK tables are then out of sync, so the connection must close. */
export class HpackError extends Error {
  override readonly name = "HpackError";
}

const firstDynamic = staticTable.length + 1;
const integerMax = 2 ** 24;

/** Decodes HPACK header blocks (RFC 7541) for one direction of a connection. */
export class HpackDecoder {
  readonly #table: DynamicTable;
  readonly #tableBytesMax: number;
  #bytes: Uint8Array = new Uint8Array(0);
  #at = 0;

  constructor(tableBytesMax: number) {
    this.#tableBytesMax = tableBytesMax;
    this.#table = new DynamicTable(tableBytesMax);
  }

  /** Returns null if the fields exceed `listBytesMax`, but still updates the table. @throws HpackError */
  decode(block: Uint8Array, listBytesMax: number): Field[] | null {
    this.#bytes = block;
    this.#at = 0;
    const fields: Field[] = [];
    let size = 0;
    while (this.#at < block.length) {
      const field = this.#field(fields.length === 0 && size === 0);
      if (field === null) continue;
      size += fieldSize(field);
      if (size <= listBytesMax) fields.push(field);
    }
    return size > listBytesMax ? null : fields;
  }

  /** Reads one field. Returns null for a table size update, which is only allowed at the start of a block. */
  #field(first: boolean): Field | null {
    const byte = this.#bytes[this.#at] as number;
    if ((byte & 0x80) !== 0) return this.#indexed(this.#integer(7));
    if ((byte & 0x40) !== 0) {
      const field = this.#literal(6);
      this.#table.add(field);
      return field;
    }
    if ((byte & 0x20) === 0) return this.#literal(4); // A literal "without indexing" or "never indexed".
    const size = this.#integer(5);
    if (!first) throw new HpackError("A table's size changes in the middle of a block");
    if (size > this.#tableBytesMax) throw new HpackError(`A table of ${size} bytes is over the announced bound`);
    this.#table.resize(size);
    return null;
  }

  #indexed(index: number): Field {
    const field = index < firstDynamic ? staticTable[index - 1] : this.#table.get(index - firstDynamic);
    if (field === undefined) throw new HpackError(`No field has the index ${index}`);
    return field;
  }

  #literal(prefixBits: number): Field {
    const index = this.#integer(prefixBits);
    const name = index === 0 ? this.#text() : this.#indexed(index)[0];
    return [name, this.#text()];
  }

  #text(): string {
    const byte = this.#bytes[this.#at];
    if (byte === undefined) throw new HpackError("A block ends inside a field");
    const length = this.#integer(7);
    const end = this.#at + length;
    if (end > this.#bytes.length) throw new HpackError("A block ends inside a text");
    const raw = this.#bytes.subarray(this.#at, end);
    this.#at = end;
    if ((byte & 0x80) === 0) return toLatin1(raw);
    const text = decodeHuffman(raw);
    if (text === null) throw new HpackError("A text is not of the Huffman code");
    return toLatin1(text);
  }

  #integer(prefixBits: number): number {
    const mask = (1 << prefixBits) - 1;
    let value = (this.#bytes[this.#at++] as number) & mask; // The caller has checked that this byte exists.
    if (value < mask) return value;
    for (let shift = 0;; shift += 7) {
      const byte = this.#bytes[this.#at++];
      if (byte === undefined) throw new HpackError("A block ends inside an integer");
      value += (byte & 0x7f) * 2 ** shift;
      if (value > integerMax || shift > 28) throw new HpackError("An integer is too large");
      if ((byte & 0x80) === 0) return value;
    }
  }
}

/** Maps header fields to numbers. Nested maps avoid building and hashing a combined key for every field sent. */
class FieldMap {
  readonly #byName = new Map<string, Map<string, number>>();

  get([name, value]: Field): number | undefined {
    return this.#byName.get(name)?.get(value);
  }

  set([name, value]: Field, number: number): void {
    this.#byName.set(name, (this.#byName.get(name) ?? new Map<string, number>()).set(value, number));
  }

  delete([name, value]: Field): void {
    const values = this.#byName.get(name);
    if (values?.delete(value) === true && values.size === 0) this.#byName.delete(name);
  }
}

const staticFields = new FieldMap();
for (const [i, field] of staticTable.entries()) staticFields.set(field, i + 1);
const staticNames = new Map([...staticTable].reverse().map(([name], i) => [name, staticTable.length - i]));
/** Fields that are never indexed, because they are sensitive (RFC 7541 7.1.3) or rarely repeat. */
const sensitiveHeaders: ReadonlySet<string> = new Set(["authorization", "cookie", "token"]);
const unindexedHeaders: ReadonlySet<string> = new Set([
  ":path",
  "grpc-message",
  "grpc-timeout",
  "content-length",
  "date",
  "audit-id",
]);
const rememberedBytesMax = 256;

/** Encodes HPACK header blocks for one direction of a connection. */
export class HpackEncoder {
  readonly #dynamicFields = new FieldMap();
  readonly #table: DynamicTable;
  readonly #ownBytesMax: number;
  #smallest: number | null = null;
  #out: number[] = [];

  /** @param tableBytesMax the limit of the dynamic table, even if the peer allows more */
  constructor(tableBytesMax: number) {
    this.#ownBytesMax = tableBytesMax;
    this.#table = new DynamicTable(tableBytesMax, (field, serial) => {
      if (this.#dynamicFields.get(field) === serial) this.#dynamicFields.delete(field);
    });
  }

  /** Applies the peer's SETTINGS_HEADER_TABLE_SIZE. */
  allow(tableBytes: number): void {
    const size = Math.min(tableBytes, this.#ownBytesMax);
    if (size === this.#table.sizeMax && this.#smallest === null) return;
    this.#smallest = Math.min(this.#smallest ?? size, size);
    this.#table.resize(size);
  }

  encode(fields: readonly Field[]): Uint8Array {
    this.#out = [];
    if (this.#smallest !== null) {
      if (this.#smallest < this.#table.sizeMax) this.#integer(this.#smallest, 5, 0x20);
      this.#integer(this.#table.sizeMax, 5, 0x20);
      this.#smallest = null;
    }
    for (const field of fields) this.#field(field);
    const block = shortLivedPool.take(this.#out.length);
    block.set(this.#out);
    return block;
  }

  #field(field: Field): void {
    const [name, value] = field;
    const fixed = staticFields.get(field);
    if (fixed !== undefined) return this.#integer(fixed, 7, 0x80);
    const serial = this.#dynamicFields.get(field);
    if (serial !== undefined) return this.#integer(firstDynamic + this.#table.serial - 1 - serial, 7, 0x80);
    const shouldIndex = !sensitiveHeaders.has(name) && !unindexedHeaders.has(name) &&
      fieldSize(field) <= rememberedBytesMax;
    const index = staticNames.get(name) ?? 0;
    if (shouldIndex) this.#integer(index, 6, 0x40);
    else this.#integer(index, 4, sensitiveHeaders.has(name) ? 0x10 : 0x00);
    if (index === 0) this.#text(name, shouldIndex);
    this.#text(value, shouldIndex);
    if (!shouldIndex) return;
    this.#dynamicFields.set(field, this.#table.serial);
    this.#table.add(field);
    if (this.#table.get(0) !== field) this.#dynamicFields.delete(field); // The field was too large for the table.
  }

  /** @param shorten whether to try Huffman coding, which is not worth the CPU for values sent with every request */
  #text(text: string, shorten: boolean): void {
    const raw = shorten ? fromLatin1(text) : null;
    if (raw !== null && huffmanLength(raw) < raw.length) {
      const short = encodeHuffman(raw);
      this.#integer(short.length, 7, 0x80);
      for (const byte of short) this.#out.push(byte);
      return;
    }
    this.#integer(text.length, 7, 0x00);
    for (let i = 0; i < text.length; i++) this.#out.push(text.charCodeAt(i));
  }

  #integer(value: number, prefixBits: number, flags: number): void {
    const mask = (1 << prefixBits) - 1;
    if (value < mask) return void this.#out.push(flags | value);
    this.#out.push(flags | mask);
    for (let rest = value - mask;; rest = Math.floor(rest / 128)) {
      if (rest < 128) return void this.#out.push(rest);
      this.#out.push((rest % 128) | 0x80);
    }
  }
}
