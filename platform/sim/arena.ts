const slabBytes = 64 * 1024;
/** A larger piece gets a buffer of its own, so at most a quarter of a slab is left unused. */
const pieceBytesMax = slabBytes / 4;

/**
 * Copies bytes into shared slabs. Simulated network and disk writes must be copied in case the caller reuses its
 * buffer, and for such small, short-lived data an ArrayBuffer each would cost more than the copy.
 */
export class Arena {
  #slab = new Uint8Array(0);
  #used = 0;

  copy(bytes: Uint8Array): Uint8Array<ArrayBuffer> {
    const { length } = bytes;
    if (length > pieceBytesMax) return new Uint8Array(bytes);
    if (this.#used + length > this.#slab.length) {
      this.#slab = new Uint8Array(slabBytes);
      this.#used = 0;
    }
    const copy = this.#slab.subarray(this.#used, this.#used + length);
    copy.set(bytes);
    this.#used += length;
    return copy;
  }
}
