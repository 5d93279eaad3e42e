import { type Bytes, concatBytes, utf8 } from "./bytes.ts";

const blockBytes = 64 * 1024;
/** Longer ones get a buffer of their own, so that little of a block is left over. */
const pooledBytesMax = blockBytes / 4;
const encoder = new TextEncoder();

/**
 * Hands out views into shared blocks. A buffer of its own costs the engine an allocation outside its heap and a visit of the
 * collector, ten times what a view costs (docs/adr/0054). No byte is handed out twice, so a view stays true for ever; but it keeps its
 * whole block alive. So one pool is for what goes at about the same time, and whoever keeps a view for longer copies it.
 */
export class BytePool {
  #block = new ArrayBuffer(0);
  #used = 0;

  /** Zeros. */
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
    // A unit of UTF-16 makes three bytes at most.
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

/** For what lives as long as a request or a message. */
export const brief: BytePool = new BytePool();
