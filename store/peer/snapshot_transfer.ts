import { emptyBytes } from "../../base/bytes.ts";
import type { SnapshotPoint, Term } from "../raft/messages.ts";
import type { PeerFrame } from "./codec.ts";
import {
  maxSnapshotBytes,
  remoteChunkBytes,
  remoteStallTicks,
  remoteWindowTicks,
  snapshotChunkBytes,
  snapshotStallTicks,
  snapshotWindowChunks,
} from "./limits.ts";

/** The I/O-free state of sending one snapshot to one member, with a sliding window of chunks. */
export class SnapshotSender {
  readonly point: SnapshotPoint;
  readonly #term: Term;
  readonly #data: Uint8Array;
  #sent = 0;
  #acknowledged = 0;
  #idleTicks = 0;
  #started = false;
  readonly #isPaced: boolean;
  /** The acknowledged offset at each recent tick, oldest first. */
  readonly #history: number[] = [];

  /** @param isPaced whether the window adapts to the link's throughput, as remote peers require */
  constructor(point: SnapshotPoint, term: Term, data: Uint8Array, isPaced = false) {
    this.#isPaced = isPaced;
    this.point = point;
    this.#term = term;
    this.#data = data;
  }

  get delivered(): boolean {
    return this.#started && this.#acknowledged >= this.#data.length;
  }
  get stalled(): boolean {
    return this.#idleTicks >= (this.#isPaced ? remoteStallTicks : snapshotStallTicks);
  }

  tick(): void {
    this.#idleTicks++;
    if (this.#history.push(this.#acknowledged) > remoteWindowTicks) this.#history.shift();
  }

  acknowledge(point: SnapshotPoint, received: number): void {
    if (point.index !== this.point.index || received > this.#sent || received <= this.#acknowledged) return;
    this.#acknowledged = received;
    this.#idleTicks = 0;
  }

  next(): PeerFrame[] {
    const frames: PeerFrame[] = [];
    const { point } = this;
    const head = { kind: "chunk", term: this.#term, point, total: this.#data.length } as const;
    if (!this.#started && this.#data.length === 0) frames.push({ ...head, offset: 0, data: emptyBytes });
    this.#started = true;
    const chunkBytes = this.#isPaced ? remoteChunkBytes : snapshotChunkBytes;
    const recentBytes = this.#isPaced ? this.#acknowledged - (this.#history[0] ?? 0) : Infinity;
    const windowBytes = Math.min(Math.max(recentBytes, chunkBytes), snapshotWindowChunks * snapshotChunkBytes);
    while (this.#sent < this.#data.length && this.#sent - this.#acknowledged < windowBytes) {
      const data = this.#data.subarray(this.#sent, this.#sent + chunkBytes);
      frames.push({ ...head, offset: this.#sent, data });
      this.#sent += data.length;
    }
    return frames;
  }
}

/** Reassembles a snapshot from chunks that arrive in order. It performs no I/O. */
export class SnapshotReceiver {
  #point: SnapshotPoint | null = null;
  #buffer = emptyBytes;
  #received = 0;

  /** Adds a chunk. Returns the offset to acknowledge and, once complete, the data; or null for an unexpected chunk. */
  take(frame: Extract<PeerFrame, { kind: "chunk" }>): { received: number; data: Uint8Array | null } | null {
    if (frame.offset === 0) {
      if (frame.total > maxSnapshotBytes) return null;
      this.#point = frame.point;
      this.#buffer = new Uint8Array(frame.total);
      this.#received = 0;
    }
    const same = this.#point?.index === frame.point.index && this.#point.term === frame.point.term;
    const fits = frame.total === this.#buffer.length && frame.offset + frame.data.length <= frame.total;
    if (!same || !fits || frame.offset !== this.#received) return null;
    this.#buffer.set(frame.data, frame.offset);
    this.#received += frame.data.length;
    if (this.#received < frame.total) return { received: this.#received, data: null };
    const data = this.#buffer;
    this.#point = null;
    this.#buffer = emptyBytes;
    return { received: this.#received, data };
  }
}
