import { shortLivedPool } from "./byte_pool.ts";
import { fromUtf8, utf8 } from "./bytes.ts";

/**
 * A growable buffer of fixed-width fields, big-endian by default. Counters (terms, indexes, data lengths) are encoded
 * as float64, which holds every safe integer exactly and can be read without bigint.
 */
export class ByteWriter {
  #bytes: Uint8Array<ArrayBuffer>;
  #view: DataView;
  #length = 0;
  readonly #littleEndian: boolean;

  constructor(capacity = 256, littleEndian = false) {
    this.#littleEndian = littleEndian;
    this.#bytes = shortLivedPool.take(capacity);
    this.#view = new DataView(this.#bytes.buffer, this.#bytes.byteOffset, capacity);
  }

  get length(): number {
    return this.#length;
  }

  /** Empties the buffer and grows it to `capacity` bytes. Earlier results of `finish` will be overwritten. */
  reset(capacity: number): void {
    this.#length = 0;
    if (capacity <= this.#bytes.length) return;
    this.#bytes = new Uint8Array(capacity);
    this.#view = new DataView(this.#bytes.buffer);
  }

  get capacity(): number {
    return this.#bytes.length;
  }

  /** Returns a view of the bytes written, which is valid until the next write or reset. */
  finish(): Uint8Array<ArrayBuffer> {
    return this.#bytes.subarray(0, this.#length);
  }

  #grow(by: number): number {
    const at = this.#length;
    this.#length += by;
    if (this.#length > this.#bytes.length) {
      const bytes = new Uint8Array(Math.max(this.#bytes.length * 2, this.#length));
      bytes.set(this.#bytes.subarray(0, at));
      this.#bytes = bytes;
      this.#view = new DataView(bytes.buffer);
    }
    return at;
  }

  u8(value: number): void {
    const at = this.#grow(1);
    this.#bytes[at] = value;
  }
  u32(value: number): void {
    const at = this.#grow(4);
    this.#view.setUint32(at, value, this.#littleEndian);
  }
  i64(value: bigint): void {
    const at = this.#grow(8);
    this.#view.setBigInt64(at, value, this.#littleEndian);
  }

  f64(value: number): void {
    const at = this.#grow(8);
    this.#view.setFloat64(at, value, this.#littleEndian);
  }
  /** Writes a u32 length followed by the bytes. */
  bytes(value: Uint8Array): void {
    this.u32(value.length);
    this.raw(value);
  }
  raw(value: Uint8Array): void {
    const at = this.#grow(value.length);
    this.#bytes.set(value, at);
  }
  text(value: string): void {
    const at = this.#grow(4 + value.length);
    for (let i = 0; i < value.length; i++) {
      const code = value.charCodeAt(i);
      if (code > 0x7f) {
        this.#length = at;
        return this.bytes(utf8(value));
      }
      this.#bytes[at + 4 + i] = code; // For short ASCII strings this is faster than TextEncoder.
    }
    this.#view.setUint32(at, value.length, this.#littleEndian);
  }
  zeros(count: number): void {
    const at = this.#grow(count);
    this.#bytes.fill(0, at, this.#length);
  }
  /** Overwrites an earlier `u32` once its value is known. */
  patchU32(at: number, value: number): void {
    this.#view.setUint32(at, value, this.#littleEndian);
  }
}

/** Reads what a {@linkcode ByteWriter} wrote. Reading past the end throws RangeError. */
export class ByteReader {
  readonly #bytes: Uint8Array;
  readonly #view: DataView;
  readonly #littleEndian: boolean;
  #at = 0;

  constructor(bytes: Uint8Array, littleEndian = false) {
    this.#littleEndian = littleEndian;
    this.#bytes = bytes;
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  }

  get done(): boolean {
    return this.#at >= this.#bytes.length;
  }

  u8(): number {
    return this.#view.getUint8(this.#at++);
  }
  u32(): number {
    this.#at += 4;
    return this.#view.getUint32(this.#at - 4, this.#littleEndian);
  }
  i64(): bigint {
    this.#at += 8;
    return this.#view.getBigInt64(this.#at - 8, this.#littleEndian);
  }

  f64(): number {
    this.#at += 8;
    return this.#view.getFloat64(this.#at - 8, this.#littleEndian);
  }

  /** Reads a float64 that must be a non-negative safe integer. */
  counter(): number {
    const value = this.f64();
    if (!Number.isSafeInteger(value) || value < 0) throw new RangeError(`not a counter: ${value}`);
    return value;
  }
  /** Reads a length and that many bytes. The result is a view into the input. */
  bytes(): Uint8Array {
    return this.raw(this.u32());
  }

  raw(length: number): Uint8Array {
    if (length > this.#bytes.length - this.#at) throw new RangeError(`${length} bytes announced, fewer there`);
    this.#at += length;
    return this.#bytes.subarray(this.#at - length, this.#at);
  }
  text(): string {
    return fromUtf8(this.bytes());
  }
}
