import { BTree } from "../../../base/btree.ts";

const bits = new DataView(new ArrayBuffer(8));

/** Returns a text that sorts as the pair of a number, which may be infinite, and a 32-bit sequence number does. */
export function sortKey(value: number, sequence: number): string {
  // Adding 0 turns -0 into 0.
  bits.setFloat64(0, value + 0);
  // IEEE 754 numbers sort as unsigned integers once the sign bit is flipped, and for a negative number all other bits.
  const flip = value < 0 ? 0xffff : 0;
  return String.fromCharCode(
    bits.getUint16(0) ^ (flip | 0x8000),
    bits.getUint16(2) ^ flip,
    bits.getUint16(4) ^ flip,
    bits.getUint16(6) ^ flip,
    sequence >>> 16,
    sequence & 0xffff,
  );
}

/** A sorted map that may be changed while it is iterated. */
export class OrderedSet<T> extends BTree<T> {
  *[Symbol.iterator](): Generator<T> {
    for (let from: string | null = ""; from !== null;) {
      const start: string = from;
      const found: T[] = [];
      from = null;
      this.forRange(start, null, (value, key) => {
        found.push(value);
        from = `${key}\0`;
        return false;
      });
      yield* found;
    }
  }
}
