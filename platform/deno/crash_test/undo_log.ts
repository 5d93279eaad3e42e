/**
 * Remembers how each file was at its last sync or write-back. Writes go to the files at once, and only an explicit
 * rollback takes them back, so a process that dies with this log loses nothing.
 */
import { Buffer } from "node:buffer";
import type { Prng } from "../../../base/prng.ts";
import { allocatedBytes, blockBytes, type ByteRange, dataRanges, extents, roundUpToBlock } from "./extents.ts";
import { allocation, type SystemCalls } from "./system_calls.ts";

const zeros = Buffer.alloc(blockBytes);

interface DurableState {
  /** The time of the first change. */
  readonly dirtiedAtMs: number;
  readonly size: number;
  /** The smallest size that the file has had since. */
  smallestSize: number;
  /** The slot in the scratch file of each block that has changed. An appended block needs none. */
  readonly slots: Map<number, number | "hole">;
  /** The end of each reserved range that a change or the rollback may free, by its start. */
  readonly reserved: Map<number, number>;
}

export interface UndoLogDeps<File> {
  /** An empty file, open for reading and writing, that holds the former contents of blocks. */
  readonly scratch: number;
  descriptorOf(file: File): number;
  nowMs(): number;
}

export class UndoLog<File> {
  readonly #deps: UndoLogDeps<File>;
  readonly #calls: SystemCalls;
  /** The files that have changed, in the order of their first changes. */
  readonly #dirty = new Map<File, DurableState>();
  readonly #freeSlots: number[] = [];
  readonly #block = new Uint8Array(blockBytes);
  readonly #formerBlock = Buffer.alloc(blockBytes);
  #slotCount = 0;

  constructor(deps: UndoLogDeps<File>, calls: SystemCalls) {
    this.#deps = deps;
    this.#calls = calls;
  }

  /** Must be called before the range is written, and with an empty range before space is reserved. */
  beforeWrite(file: File, { start, end }: ByteRange): void {
    const descriptor = this.#deps.descriptorOf(file);
    const { size, slots } = this.#stateOf(file);
    if (start >= Math.min(end, size)) return;
    for (let index = Math.floor(start / blockBytes); index * blockBytes < Math.min(end, size); index++) {
      if (!slots.has(index)) slots.set(index, this.#saveBlock(descriptor, index * blockBytes));
    }
  }

  /** Must be called before the range is zeroed or freed. The holes in it stay as they are, so they need no record. */
  beforeDiscard(file: File, { start, end }: ByteRange): void {
    const descriptor = this.#deps.descriptorOf(file);
    const state = this.#stateOf(file);
    const range = { start, end: Math.min(end, state.size) };
    this.#saveReservations(descriptor, range, state);
    for (const data of [...dataRanges(descriptor, range, this.#calls)]) this.beforeWrite(file, data);
  }

  beforeTruncate(file: File, size: number): void {
    this.beforeDiscard(file, { start: size, end: Infinity });
    const state = this.#stateOf(file);
    state.smallestSize = Math.min(state.smallestSize, size);
  }

  /** Makes the file's present state the one that a rollback keeps. */
  commit(file: File): void {
    for (const slot of this.#dirty.get(file)?.slots.values() ?? []) if (slot !== "hole") this.#freeSlots.push(slot);
    this.#dirty.delete(file);
  }

  isDirty(file: File): boolean {
    return this.#dirty.has(file);
  }

  /** Lists the files that have changed, each with the age of its first change, oldest first. */
  *dirtyFiles(): Generator<{ readonly file: File; readonly ageMs: number }> {
    const nowMs = this.#deps.nowMs();
    for (const [file, { dirtiedAtMs }] of this.#dirty) yield { file, ageMs: nowMs - dirtiedAtMs };
  }

  /**
   * Takes the file's changes back.
   * @param survival chooses the changes that stay. With null, none does.
   * @returns the number of bytes that were lost, in which an overwritten block counts whole
   */
  rollBack(file: File, survival: Prng | null): number {
    const descriptor = this.#deps.descriptorOf(file);
    const state = this.#stateOf(file);
    const presentSize = this.#calls.status(descriptor).size;
    const wasTruncated = state.smallestSize < state.size;
    // The writes after a truncation went to new blocks, so they cannot survive without it.
    const random = wasTruncated && survival?.int(2) === 0 ? null : survival;
    const baseSize = random === null ? state.size : state.smallestSize;
    const size = random === null ? baseSize : sizeBetween(baseSize, presentSize, random);
    let lostBytes = Math.abs(presentSize - size);
    for (const [index, slot] of state.slots) {
      const start = index * blockBytes;
      // As on ext4, a size reaches the disk only after the appended data that it covers.
      const isAppended = start >= baseSize || size > baseSize && start + blockBytes > baseSize;
      if (isAppended || random?.int(2) === 0) continue;
      lostBytes += this.#restoreBlock(descriptor, start, slot, Math.min(size, presentSize));
    }
    this.#calls.truncate(descriptor, size);
    for (const [start, end] of wasTruncated && random !== null ? [] : state.reserved) {
      this.#calls.allocate(descriptor, allocation.keepSize, start, end - start);
    }
    this.commit(file);
    return lostBytes;
  }

  #stateOf(file: File): DurableState {
    return this.#dirty.getOrInsertComputed(file, () => {
      const descriptor = this.#deps.descriptorOf(file);
      const { size } = this.#calls.status(descriptor);
      const state: DurableState = {
        dirtiedAtMs: this.#deps.nowMs(),
        size,
        smallestSize: size,
        slots: new Map(),
        reserved: new Map(),
      };
      this.#saveReservations(descriptor, { start: roundUpToBlock(size), end: Infinity }, state);
      return state;
    });
  }

  #saveReservations(descriptor: number, range: ByteRange, { reserved }: DurableState): void {
    for (const { start, end, isUnwritten } of extents(descriptor, range, this.#calls)) {
      if (isUnwritten) reserved.set(start, Math.max(end, reserved.get(start) ?? 0));
    }
  }

  #saveBlock(descriptor: number, start: number): number | "hole" {
    const calls = this.#calls;
    const block = this.#readBlock(descriptor, start);
    if (zeros.equals(block) && allocatedBytes(descriptor, { start, end: start + blockBytes }, calls) === 0) {
      return "hole";
    }
    const slot = this.#freeSlots.pop() ?? this.#slotCount++;
    calls.writeAt(this.#deps.scratch, block, slot * blockBytes);
    return slot;
  }

  /** @returns the length of the block's part below `size` if that part has changed, or else 0 */
  #restoreBlock(descriptor: number, start: number, slot: number | "hole", size: number): number {
    const calls = this.#calls;
    const former = this.#formerBlock;
    const present = this.#readBlock(descriptor, start).subarray(0, Math.max(0, size - start));
    if (slot === "hole") {
      former.fill(0);
      calls.allocate(descriptor, allocation.punchHole | allocation.keepSize, start, blockBytes);
    } else {
      calls.readAt(this.#deps.scratch, former, slot * blockBytes);
      calls.writeAt(descriptor, former, start);
    }
    return former.subarray(0, present.length).equals(present) ? 0 : present.length;
  }

  #readBlock(descriptor: number, start: number): Uint8Array<ArrayBuffer> {
    return this.#block.fill(0, this.#calls.readAt(descriptor, this.#block, start));
  }
}

/** Returns one of the two sizes, or a block boundary between them. */
function sizeBetween(smaller: number, larger: number, random: Prng): number {
  const first = Math.floor(smaller / blockBytes);
  const boundary = (first + random.int(Math.ceil(larger / blockBytes) - first + 1)) * blockBytes;
  return Math.min(larger, Math.max(smaller, boundary));
}
