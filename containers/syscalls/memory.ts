import { utf8 } from "../../base/bytes.ts";

/** Hands out places, one after the other, and keeps what is written there. */
export class Memory {
  readonly #base: number;
  #view = new DataView(new ArrayBuffer(1 << 16));
  #length = 0;
  readonly #texts = new Map<string, number>();
  readonly #constants = new Map<number | bigint, number>();
  readonly #arrays = new Map<object, number>();

  /** @param base its address */
  constructor(base: number) {
    this.#base = base;
  }

  /** @return an address that 8 divides */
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

  /** Eight bytes, the lowest first. */
  write(address: number, value: number | bigint): void {
    const at = address - this.#base;
    if (typeof value === "bigint") return this.#view.setBigUint64(at, BigInt.asUintN(64, value), true);
    this.#view.setUint32(at, value, true);
    this.#view.setInt32(at + 4, Math.floor(value / 2 ** 32), true);
  }

  constant(value: number | bigint): number {
    return remembered(this.#constants, value, () => {
      const address = this.reserve(8);
      this.write(address, value);
      return address;
    });
  }

  text(text: string): number {
    if (text.includes("\0")) throw new RangeError(`A text for the kernel has a zero in it: ${JSON.stringify(text)}`);
    return remembered(this.#texts, text, () => this.#put(utf8(`${text}\0`)));
  }

  bytes(bytes: Uint8Array): number {
    return remembered(this.#arrays, bytes, () => this.#put(bytes));
  }

  /** @param identity what the same words are known by */
  words<Word>(identity: object, words: readonly Word[], valueOf: (word: Word) => number | bigint): number {
    return remembered(this.#arrays, identity, () => {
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

function remembered<Key>(places: Map<Key, number>, key: Key, place: () => number): number {
  return places.getOrInsertComputed(key, () => place());
}
