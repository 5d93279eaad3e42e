import { utf8 } from "./bytes.ts";

/** Writes back to front, so each length is known before its prefix. Callers write fields and items in reverse order. */
export class BackwardWriter {
  #bytes: Uint8Array<ArrayBuffer>;
  /** The offset of the first written byte. It decreases with each write. */
  #at: number;

  constructor(capacity = 1024) {
    this.#bytes = new Uint8Array(capacity);
    this.#at = capacity;
  }

  /** The number of bytes written. Pass it to {@linkcode message} as the mark. */
  get length(): number {
    return this.#bytes.length - this.#at;
  }

  /** Returns the message without copying it. The view keeps the whole buffer in memory. */
  view(): Uint8Array<ArrayBuffer> {
    return this.#bytes.subarray(this.#at);
  }

  finish(): Uint8Array<ArrayBuffer> {
    return this.#bytes.slice(this.#at);
  }

  #reserve(size: number): void {
    if (size <= this.#at) return;
    const used = this.length;
    const grown = new Uint8Array(Math.max(this.#bytes.length * 2, used + size));
    grown.set(this.#bytes.subarray(this.#at), grown.length - used);
    this.#at = grown.length - used;
    this.#bytes = grown;
  }

  raw(bytes: Uint8Array): void {
    this.#reserve(bytes.length);
    this.#at -= bytes.length;
    this.#bytes.set(bytes, this.#at);
  }

  /** @param value an integer; a negative one takes ten bytes, as int64 does */
  varint(value: number | bigint): void {
    if (typeof value === "bigint" || value < 0 || value > Number.MAX_SAFE_INTEGER) return this.#bigVarint(value);
    let size = 1;
    for (let rest = value; rest >= 128; rest = Math.floor(rest / 128)) size++;
    this.#reserve(size);
    this.#at -= size;
    let rest = value;
    for (let i = 0; i < size - 1; i++) {
      this.#bytes[this.#at + i] = (rest % 128) | 0x80;
      rest = Math.floor(rest / 128);
    }
    this.#bytes[this.#at + size - 1] = rest;
  }

  #bigVarint(value: number | bigint): void {
    const bits = BigInt.asUintN(64, typeof value === "bigint" ? value : BigInt(Math.trunc(value)));
    if (bits <= BigInt(Number.MAX_SAFE_INTEGER)) return this.varint(Number(bits));
    // Write the high bits, then the low 35 bits as five 7-bit groups. Both use numbers, as bigints are slow.
    this.varint(Number(bits >> 35n));
    this.#reserve(5);
    this.#at -= 5;
    let rest = Number(bits & 0x7_ffff_ffffn);
    for (let i = 0; i < 5; i++) {
      this.#bytes[this.#at + i] = (rest % 128) | 0x80;
      rest = Math.floor(rest / 128);
    }
  }

  /** Writes a varint field: first the value, then the tag that precedes it. */
  varintField(number: number, value: number | bigint): void {
    this.varint(value);
    this.varint(number << 3);
  }

  doubleField(number: number, value: number): void {
    const bytes = new Uint8Array(8);
    new DataView(bytes.buffer).setFloat64(0, value, true);
    this.raw(bytes);
    this.varint((number << 3) | 1);
  }

  bytesField(number: number, bytes: Uint8Array): void {
    this.raw(bytes);
    this.#lengthAndTag(number, bytes.length);
  }

  textField(number: number, text: string): void {
    const { length } = text;
    this.#reserve(length);
    const start = this.#at - length;
    for (let i = 0; i < length; i++) {
      const code = text.charCodeAt(i);
      if (code >= 0x80) return this.bytesField(number, utf8(text));
      this.#bytes[start + i] = code;
    }
    this.#at = start;
    this.#lengthAndTag(number, length);
  }

  /** Closes a message that began when {@linkcode length} was `mark`. */
  message(number: number, mark: number): void {
    this.#lengthAndTag(number, this.length - mark);
  }

  #lengthAndTag(number: number, length: number): void {
    this.varint(length);
    this.varint((number << 3) | 2);
  }
}
