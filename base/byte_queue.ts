import { emptyBytes } from "./bytes.ts";

/** Copies chunks into one buffer, so that many tiny ones cost no more memory than their bytes. */
export class ByteQueue {
  #buffer: Uint8Array = emptyBytes;
  #start = 0;
  #end = 0;

  /** A view of the queued bytes, which is valid until the next `push`. */
  get bytes(): Uint8Array {
    return this.#buffer.subarray(this.#start, this.#end);
  }

  get length(): number {
    return this.#end - this.#start;
  }

  push(chunk: Uint8Array): void {
    if (this.#end + chunk.length > this.#buffer.length) {
      const kept = this.bytes;
      this.#buffer = new Uint8Array(2 * (kept.length + chunk.length));
      this.#buffer.set(kept);
      this.#start = 0;
      this.#end = kept.length;
    }
    this.#buffer.set(chunk, this.#end);
    this.#end += chunk.length;
  }

  /** Removes the first `count` bytes. An empty queue frees its buffer. */
  drop(count: number): void {
    this.#start += count;
    if (this.#start < this.#end) return;
    this.#buffer = emptyBytes;
    this.#start = this.#end = 0;
  }
}
