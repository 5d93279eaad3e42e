import { utf8 } from "../../base/bytes.ts";

export class MemoryImageBuilder {
  readonly #base: number;
  #view = new DataView(new ArrayBuffer(1 << 16));
  #length = 0;
  readonly #texts = new Map<string, number>();
  readonly #constants = new Map<number | bigint, number>();
  readonly #arrays = new Map<object, number>();

  /** @param base the address at which the image will be mapped */
  constructor(base: number) {
    this.#base = base;
  }

  /** Allocates `length` bytes and returns their 8-byte-aligned address. */
  reserve(length: number): number {
    const at = this.#length;
    this.#length += Math.ceil(length / 8) * 8;
    if (this.#length > this.#view.byteLength) {
      const larger = new Uint8Array(2 ** Math.ceil(Math.log2(this.#length)));
      larger.set(new Uint8Array(this.#view.buffer));
      this.#view = new DataView(larger.buffer);
    }
    return this.#base + at;
  }

  /** Writes a 64-bit little-endian integer. */
  write(address: number, value: number | bigint): void {
    const at = address - this.#base;
    if (typeof value === "bigint") return this.#view.setBigUint64(at, BigInt.asUintN(64, value), true);
    this.#view.setUint32(at, value, true);
    this.#view.setInt32(at + 4, Math.floor(value / 2 ** 32), true);
  }

  constant(value: number | bigint): number {
    return internAddress(this.#constants, value, () => {
      const address = this.reserve(8);
      this.write(address, value);
      return address;
    });
  }

  text(text: string): number {
    if (text.includes("\0")) throw new RangeError(`A text for the kernel has a zero in it: ${JSON.stringify(text)}`);
    return internAddress(this.#texts, text, () => this.#put(utf8(`${text}\0`)));
  }

  bytes(bytes: Uint8Array): number {
    return internAddress(this.#arrays, bytes, () => this.#put(bytes));
  }

  /** Stores an array of 64-bit words and returns its address. @param identity the key that deduplicates arrays */
  words<Word>(identity: object, words: readonly Word[], valueOf: (word: Word) => number | bigint): number {
    return internAddress(this.#arrays, identity, () => {
      const address = this.reserve(8 * words.length);
      for (const [index, word] of words.entries()) this.write(address + 8 * index, valueOf(word));
      return address;
    });
  }

  #put(bytes: Uint8Array): number {
    const address = this.reserve(bytes.length);
    new Uint8Array(this.#view.buffer).set(bytes, address - this.#base);
    return address;
  }

  content(): Uint8Array {
    return new Uint8Array(this.#view.buffer, 0, this.#length);
  }
}

function internAddress<Key>(places: Map<Key, number>, key: Key, place: () => number): number {
  return places.getOrInsertComputed(key, () => place());
}
