import { shortLivedPool } from "../base/byte_pool.ts";
import { NetworkError } from "./mod.ts";

const headerBytes = 4;
/** A connection's packing buffer starts small, and is not retained beyond the maximum size. */
const initialBufferBytes = 1024;
const maxKeptBufferBytes = 512 * 1024;

/**
 * Splits a byte stream into frames, copying each byte once, even in frames that span many chunks. Delivered frames are
 * never modified. Small ones share a pooled block.
 */
export class FrameReader {
  readonly #maxBytes: number;
  readonly #header = new Uint8Array(headerBytes);
  #headerFilled = 0;
  #body: Uint8Array | null = null;
  #bodyFilled = 0;

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  /** Whether the reader is at a frame boundary. */
  get idle(): boolean {
    return this.#headerFilled === 0 && this.#body === null;
  }

  /** `chunk` may be reused by the caller afterwards. Throws {@linkcode NetworkError} for a frame over the maximum. */
  push(chunk: Uint8Array, onFrame: (frame: Uint8Array) => void): void {
    let at = 0;
    while (at < chunk.length) {
      if (this.idle) {
        const end = this.#wholeFrame(chunk, at);
        if (end > 0) {
          onFrame(shortLivedPool.copy(chunk.subarray(at + headerBytes, end)));
          at = end;
          continue;
        }
      }
      if (this.#body === null) {
        this.#header[this.#headerFilled++] = chunk[at++] as number;
        if (this.#headerFilled < headerBytes) continue;
        this.#body = this.#newBody();
        this.#bodyFilled = 0;
        this.#headerFilled = 0;
      }
      const take = Math.min(this.#body.length - this.#bodyFilled, chunk.length - at);
      this.#body.set(chunk.subarray(at, at + take), this.#bodyFilled);
      this.#bodyFilled += take;
      at += take;
      if (this.#bodyFilled === this.#body.length) {
        const frame = this.#body;
        this.#body = null;
        onFrame(frame);
      }
    }
  }

  /** Returns the end offset of the frame that starts at `at`, or 0 if the chunk holds only part of it. */
  #wholeFrame(chunk: Uint8Array, at: number): number {
    if (chunk.length - at < headerBytes) return 0;
    const end = at + headerBytes + this.#checkLength(lengthAt(chunk, at));
    return end <= chunk.length ? end : 0;
  }

  #newBody(): Uint8Array {
    return shortLivedPool.take(this.#checkLength(lengthAt(this.#header, 0)));
  }

  #checkLength(length: number): number {
    if (length > this.#maxBytes) throw new NetworkError(`A frame of ${length} bytes is over the maximum`);
    return length;
  }
}

function lengthAt(bytes: Uint8Array, at: number): number {
  let length = 0;
  for (let i = at; i < at + headerBytes; i++) length = length * 256 + (bytes[i] as number);
  return length;
}

/** The packed `bytes`, an optional `large` frame to write after them, and the index of the `next` unpacked frame. */
export interface PackedFrames {
  readonly bytes: Uint8Array;
  readonly large: Uint8Array | null;
  readonly next: number;
}

/** Frames over `maxCoalescedBytes` are not copied. The buffer is reused: write each result before the next `pack`. */
export class FramePacker {
  readonly #maxCoalescedBytes: number;
  #buffer = new Uint8Array(initialBufferBytes);

  constructor(maxCoalescedBytes: number) {
    this.#maxCoalescedBytes = maxCoalescedBytes;
  }

  /** Packs the next write, starting at frame index `from`: 0, or `next` from the previous result. */
  pack(frames: readonly Uint8Array[], from: number): PackedFrames {
    let end = from;
    let size = 0;
    for (; end < frames.length; end++) {
      const length = (frames[end] as Uint8Array).length;
      if (length > this.#maxCoalescedBytes) break;
      size += headerBytes + length;
    }
    const large = frames[end] ?? null;
    const bytes = this.#reserve(size + (large === null ? 0 : headerBytes));
    let at = 0;
    for (let i = from; i < end; i++) {
      const frame = frames[i] as Uint8Array;
      at = putLength(bytes, at, frame.length);
      bytes.set(frame, at);
      at += frame.length;
    }
    if (large !== null) putLength(bytes, at, large.length);
    return { bytes, large, next: large === null ? end : end + 1 };
  }

  #reserve(size: number): Uint8Array {
    if (size > maxKeptBufferBytes) return new Uint8Array(size);
    if (size > this.#buffer.length) this.#buffer = new Uint8Array(Math.max(size, this.#buffer.length * 2));
    return this.#buffer.subarray(0, size);
  }
}

function putLength(bytes: Uint8Array, at: number, length: number): number {
  bytes[at] = length >>> 24;
  bytes[at + 1] = length >>> 16;
  bytes[at + 2] = length >>> 8;
  bytes[at + 3] = length;
  return at + headerBytes;
}
