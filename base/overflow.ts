import { shortLivedPool } from "./byte_pool.ts";
import { invariant } from "./assert.ts";

/** A spill file. It mirrors the platform's `Scratch`, which cores may not import. Methods throw on I/O errors. */
export interface SpillFile {
  append(bytes: Uint8Array): number;
  read(offset: number, length: number): Uint8Array;
  close(): void;
}

export interface SpillFileOptions {
  readonly open: () => SpillFile;
  /** The size at which a new file is started. A file is deleted once all its values are released. */
  readonly fileBytes: number;
}

const bufferBytes = 256 * 1024;

interface Segment {
  readonly owner: SpillStore;
  readonly file: SpillFile;
  /** The number of bytes that were written to the file; the rest is in the buffer. */
  written: number;
  buffer: Uint8Array;
  buffered: number;
  /** `places` counts the unreleased values in this segment, and `needed` is their total size in bytes. */
  places: number;
  needed: number;
  /** Whether compaction has marked this segment, so that its values move to another file. */
  leaving: boolean;
}

/** A handle to a value stored in an {@linkcode SpillStore}. */
export class SpillRef {
  readonly length: number;
  /** Null after `release`. */
  #segment: Segment | null;
  #offset: number;

  constructor(part: Segment, offset: number, length: number) {
    this.#segment = part;
    this.#offset = offset;
    this.length = length;
    part.places++;
    part.needed += length;
  }

  /** Reads the value from its file or the write buffer. Nothing is cached. */
  read(): Uint8Array {
    const part = this.#segment;
    invariant(part !== null, "a place is read before it is released");
    const { file, written, buffer } = part;
    if (this.#offset < written) return file.read(this.#offset, this.length);
    return shortLivedPool.copy(buffer.subarray(this.#offset - written, this.#offset - written + this.length));
  }

  /** Frees the value. It must not be read afterwards. */
  release(): void {
    const part = this.#segment;
    if (part === null) return;
    this.#segment = null;
    part.places--;
    part.needed -= this.length;
    part.owner.emptied(part);
  }

  /** Moves the value out of a file marked for compaction. Returns the bytes moved, or 0 if the write fails. */
  move(): number {
    const part = this.#segment;
    if (part === null || !part.leaving) return 0;
    const copy = part.owner.put(this.read());
    if (copy === null) return 0;
    this.release();
    this.#segment = copy.#segment;
    this.#offset = copy.#offset;
    return this.length;
  }
}

/**
 * Spills rarely read values from memory to temporary files. Nothing is durable: a new process rebuilds the content from
 * the snapshot and log. A file is deleted once all its values are released. Until then, released values leave gaps,
 * which {@linkcode SpillStore.leave} helps to reclaim.
 */
export class SpillStore {
  readonly #files: SpillFileOptions;
  readonly #segments = new Set<Segment>();
  /** The segment that new values are appended to. */
  #current: Segment | null = null;

  constructor(files: SpillFileOptions) {
    this.#files = files;
  }

  /** The bytes that released values still occupy in files and buffers. */
  get gapBytes(): number {
    let bytes = 0;
    for (const { written, buffered, needed } of this.#segments) bytes += written + buffered - needed;
    return bytes;
  }

  /** Stores a value. Returns null if the disk write fails. */
  put(bytes: Uint8Array): SpillRef | null {
    try {
      const part = this.#segmentFor(bytes.length);
      const offset = part.written + part.buffered;
      if (bytes.length > part.buffer.length) {
        part.file.append(bytes);
        part.written += bytes.length;
      } else {
        part.buffer.set(bytes, part.buffered);
        part.buffered += bytes.length;
      }
      return new SpillRef(part, offset, bytes.length);
    } catch {
      return null;
    }
  }

  /** Marks files with gaps for compaction: appends to them stop, and `SpillRef.move` relocates their values. */
  leave(): void {
    for (const part of this.#segments) part.leaving = part.needed < part.written + part.buffered;
    if (this.#current?.leaving === true) this.#current = null;
  }

  /** Called when a value in `part` is released. Frees the part if no values remain. */
  emptied(part: Segment): void {
    if (part.places > 0 || !this.#segments.has(part)) return;
    if (part === this.#current && part.written === 0) {
      part.buffered = 0; // Nothing was flushed yet, so the part can be reused.
      return;
    }
    if (part === this.#current) this.#current = null;
    this.#segments.delete(part);
    part.file.close();
  }

  clear(): void {
    for (const part of this.#segments) {
      part.leaving = false;
      part.file.close();
    }
    this.#segments.clear();
    this.#current = null;
  }

  #segmentFor(length: number): Segment {
    const current = this.#current;
    if (current !== null && current.written + current.buffered < this.#files.fileBytes) {
      if (current.buffered + length > current.buffer.length) flush(current);
      return current;
    }
    if (current !== null) {
      flush(current);
      current.buffer = new Uint8Array(0);
    }
    const part: Segment = {
      owner: this,
      file: this.#files.open(),
      written: 0,
      buffer: new Uint8Array(Math.min(bufferBytes, this.#files.fileBytes)),
      buffered: 0,
      places: 0,
      needed: 0,
      leaving: false,
    };
    this.#segments.add(part);
    return this.#current = part;
  }
}

function flush(part: Segment): void {
  if (part.buffered === 0) return;
  part.file.append(part.buffer.subarray(0, part.buffered));
  part.written += part.buffered;
  part.buffered = 0;
}
