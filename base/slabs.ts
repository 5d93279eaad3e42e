import { shortLivedPool } from "./byte_pool.ts";
import { invariant } from "./assert.ts";

/** Slab sizes double within a size class, from the first to the largest, so that few values need little memory. */
const firstSlabBytes = 8 * 1024;
const largestSlabBytes = 256 * 1024;
/** Cell sizes are multiples of this step up to 128 bytes. Above that, there are eight sizes per power of two. */
const smallestStep = 16;
const bitsOfFirstSteps = 7;
/** Larger values get a buffer of their own. */
const largestCell = 32 * 1024;

interface Slab {
  readonly bytes: Uint8Array;
  readonly cells: number;
  readonly free: number[];
  /** The index of the first cell that was never allocated. */
  fresh: number;
  used: number;
}

interface SizeClass {
  readonly cellBytes: number;
  bytes: number;
  /** The slabs with a free cell. The oldest is filled first, so that newer ones can empty out. */
  readonly open: Set<Slab>;
}

export class SlabRef {
  readonly length: number;
  readonly #sizeClass: SizeClass;
  /** Null after `release`. */
  #slab: Slab | null;
  readonly #cell: number;

  constructor(sizeClass: SizeClass, slab: Slab, cell: number, length: number) {
    this.#sizeClass = sizeClass;
    this.#slab = slab;
    this.#cell = cell;
    this.length = length;
  }

  get held(): boolean {
    return this.#slab !== null;
  }

  /** Returns a copy of the value, which stays valid after its cell is reused. */
  read(): Uint8Array {
    return shortLivedPool.copy(this.view());
  }

  /** Returns the value without copying. The view is valid until `release`. */
  view(): Uint8Array {
    const slab = this.#slab;
    invariant(slab !== null, "a place is read before it is released");
    const from = this.#cell * this.#sizeClass.cellBytes;
    return slab.bytes.subarray(from, from + this.length);
  }

  release(): void {
    const slab = this.#slab;
    if (slab === null) return;
    this.#slab = null;
    const { open } = this.#sizeClass;
    slab.used--;
    slab.free.push(this.#cell);
    open.add(slab);
    // Drop an empty slab, unless it is the only one with free cells.
    if (slab.used > 0 || open.size === 1) return;
    open.delete(slab);
    this.#sizeClass.bytes -= slab.bytes.length;
  }
}

/**
 * A slab allocator for long-lived byte strings that their owner releases explicitly. A separate buffer per value would
 * cost three heap objects and linger until the next major GC, whereas a released cell is reused immediately.
 */
export class SlabAllocator {
  readonly #classes = new Map<number, SizeClass>();

  /** Returns the bytes that shared slabs take, including their free cells. */
  get bytes(): number {
    let bytes = 0;
    for (const sizeClass of this.#classes.values()) bytes += sizeClass.bytes;
    return bytes;
  }

  put(bytes: Uint8Array): SlabRef {
    const sizeClass = this.#classFor(bytes.length);
    const slab = slabWithFreeCell(sizeClass);
    const cell = slab.free.pop() ?? slab.fresh++;
    slab.used++;
    if (slab.used === slab.cells) sizeClass.open.delete(slab);
    slab.bytes.set(bytes, cell * sizeClass.cellBytes);
    return new SlabRef(sizeClass, slab, cell, bytes.length);
  }

  /** Drops all slabs. Existing handles stay readable. */
  clear(): void {
    this.#classes.clear();
  }

  #classFor(length: number): SizeClass {
    const cellBytes = cellBytesFor(length);
    const existingClass = this.#classes.get(cellBytes);
    if (existingClass !== undefined) return existingClass;
    const sizeClass: SizeClass = { cellBytes, bytes: 0, open: new Set() };
    // Large values are not registered: they would leak one size class per distinct length.
    if (length <= largestCell) this.#classes.set(cellBytes, sizeClass);
    return sizeClass;
  }
}

function slabWithFreeCell(sizeClass: SizeClass): Slab {
  const { cellBytes, bytes, open } = sizeClass;
  for (const slab of open) return slab;
  const cells = Math.max(1, Math.floor(Math.min(Math.max(firstSlabBytes, bytes), largestSlabBytes) / cellBytes));
  const slab: Slab = { bytes: new Uint8Array(cellBytes * cells), cells, free: [], fresh: 0, used: 0 };
  sizeClass.bytes += slab.bytes.length;
  open.add(slab);
  return slab;
}

/** Rounds `length` up to a cell size, which adds at most an eighth except for the smallest sizes. */
function cellBytesFor(length: number): number {
  if (length > largestCell) return length;
  // The number of times that 128 bytes must be doubled to hold `length`.
  const doublings = Math.max(0, 32 - Math.clz32(Math.max(0, length - 1)) - bitsOfFirstSteps);
  const step = smallestStep << Math.max(0, doublings - 1);
  return Math.max(1, Math.ceil(length / step)) * step;
}
