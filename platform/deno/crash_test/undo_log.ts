/**
 * Remembers how each file was at its last sync. Writes go to the files at once, and only an explicit rollback takes them
 * back, so a process that dies with this log loses nothing.
 */
import type { SystemCalls } from "./system_calls.ts";

const blockBytes = 4096;

interface SyncedState {
  readonly size: number;
  /** The slot in the scratch file of each block that has changed. An appended block needs none. */
  readonly slots: Map<number, number>;
}

export interface UndoLogFiles<File> {
  /** An empty file, open for reading and writing, that holds the former contents of blocks. */
  readonly scratch: number;
  descriptorOf(file: File): number;
}

export class UndoLog<File> {
  readonly #files: UndoLogFiles<File>;
  readonly #calls: SystemCalls;
  readonly #unsynced = new Map<File, SyncedState>();
  readonly #freeSlots: number[] = [];
  readonly #block = new Uint8Array(blockBytes);
  #slotCount = 0;

  constructor(files: UndoLogFiles<File>, calls: SystemCalls) {
    this.#files = files;
    this.#calls = calls;
  }

  /** Must be called before the file's size, or any of its bytes from `start` up to `end`, changes. */
  preserve(file: File, start: number, end: number): void {
    const descriptor = this.#files.descriptorOf(file);
    const { size, slots } = this.#unsynced.getOrInsertComputed(
      file,
      () => ({ size: this.#calls.status(descriptor).size, slots: new Map() }),
    );
    if (start >= Math.min(end, size)) return;
    for (let index = Math.floor(start / blockBytes); index * blockBytes < Math.min(end, size); index++) {
      if (slots.has(index)) continue;
      this.#block.fill(0, this.#calls.readAt(descriptor, this.#block, index * blockBytes));
      const slot = this.#freeSlots.pop() ?? this.#slotCount++;
      this.#calls.writeAt(this.#files.scratch, this.#block, slot * blockBytes);
      slots.set(index, slot);
    }
  }

  /** Makes the file's present state the one that a rollback keeps. */
  commit(file: File): void {
    for (const slot of this.#unsynced.get(file)?.slots.values() ?? []) this.#freeSlots.push(slot);
    this.#unsynced.delete(file);
  }

  /** Returns the files that have changed since their last sync. */
  unsynced(): File[] {
    return [...this.#unsynced.keys()];
  }

  /** Gives the file the size and the contents that it had at its last sync. */
  rollBack(file: File): void {
    const synced = this.#unsynced.get(file);
    if (synced === undefined) return;
    const descriptor = this.#files.descriptorOf(file);
    for (const [index, slot] of synced.slots) {
      this.#calls.readAt(this.#files.scratch, this.#block, slot * blockBytes);
      this.#calls.writeAt(descriptor, this.#block, index * blockBytes);
    }
    this.#calls.truncate(descriptor, synced.size);
    this.commit(file);
  }
}
