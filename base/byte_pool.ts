import { type Bytes, concatBytes, utf8 } from "./bytes.ts";

const blockBytes = 64 * 1024;
/** Larger allocations get their own buffer, which limits the space wasted at the end of a block. */
const pooledBytesMax = blockBytes / 4;
const encoder = new TextEncoder();

/**
 * Allocates byte arrays as views into shared blocks. A separate ArrayBuffer costs ten times as much to allocate and
 * collect (docs/adr/0054). Bytes are never reused, so a view stays valid, but it keeps its whole block alive. Use one
 * pool for data of similar lifetime, and copy a view to keep it longer.
 */
export class BytePool {
  #block = new ArrayBuffer(0);
  #used = 0;

  /** Returns `length` zeroed bytes. */
  take(length: number): Bytes {
    if (length > pooledBytesMax) return new Uint8Array(length);
    this.#reserve(length);
    const bytes = new Uint8Array(this.#block, this.#used, length);
    this.#used += length;
    return bytes;
  }

  copy(bytes: Uint8Array): Bytes {
    const copy = this.take(bytes.length);
    copy.set(bytes);
    return copy;
  }

  concat(parts: readonly Uint8Array[]): Bytes {
    return concatBytes(parts, (length) => this.take(length));
  }

  utf8(text: string): Bytes {
    // A UTF-16 code unit encodes to at most three bytes.
    const lengthMax = 3 * text.length;
    if (lengthMax > pooledBytesMax) return utf8(text);
    this.#reserve(lengthMax);
    return this.take(encoder.encodeInto(text, new Uint8Array(this.#block, this.#used, lengthMax)).written);
  }

  #reserve(length: number): void {
    if (this.#used + length <= this.#block.byteLength) return;
    this.#block = new ArrayBuffer(blockBytes);
    this.#used = 0;
  }
}

/** The pool for short-lived data, such as a request or a message. */
export const shortLivedPool: BytePool = new BytePool();
