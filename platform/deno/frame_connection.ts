import { invariant } from "../../base/assert.ts";
import { closeFlushMs, maxCoalescedFrameBytes, maxFrameBytes, slowestBytesPerMs, stalledWriteMs } from "../limits.ts";
import { type Address, type FrameConnection, NetworkError, type PeerIdentity } from "../mod.ts";
import { FramePacker, FrameReader } from "../framing.ts";
import { nodeProcess } from "./node_process.ts";
import type { Wire } from "./wire.ts";

export interface FrameConnectionOptions {
  readonly peer: PeerIdentity | null;
  readonly remote: Address;
  /** Called before the connection's own `onClose`. */
  readonly onClosed?: () => void;
  readonly monotonic?: () => number;
}

/** A frame connection over a {@linkcode Wire}. Frames sent in one tick are written together in the next microtask. */
export class WireFrameConnection implements FrameConnection {
  readonly peer: PeerIdentity | null;
  readonly remote: Address;
  onFrame: (frame: Uint8Array) => void = () => {};
  onClose: (error?: Error) => void = () => {};
  readonly #wire: Wire;
  readonly #reader = new FrameReader(maxFrameBytes);
  readonly #packer = new FramePacker(maxCoalescedFrameBytes);
  readonly #onClosed: () => void;
  #queue: Uint8Array[] = [];
  #bufferedBytes = 0;
  #flushing = false;
  /**
   * The connection is dropped if the current write is unfinished at this time. Otherwise the queue for a stalled peer
   * would grow far beyond `bufferedBytes`, since each small frame retains a whole `BytePool` block.
   */
  #writeDeadlineMs = Infinity;
  readonly #now: () => number;
  #flushScheduled = false;
  #state: "open" | "closing" | "closed" = "open";
  #deadline: ReturnType<typeof setTimeout> | undefined;
  readonly #start: ReturnType<typeof setTimeout>;

  constructor(wire: Wire, options: FrameConnectionOptions) {
    this.#wire = wire;
    this.#now = options.monotonic ?? (() => performance.now());
    this.peer = options.peer;
    this.remote = options.remote;
    this.#onClosed = options.onClosed ?? (() => {});
    // Start reading in a later tick, so that the caller can install its callbacks before any frame arrives.
    this.#start = setTimeout(() => {
      wire.start((chunk) => this.#reader.push(chunk, (frame) => this.#deliver(frame)), (error) => this.#ended(error));
    }, 0);
  }

  get bufferedBytes(): number {
    return this.#bufferedBytes;
  }

  send(frame: Uint8Array, mayWait = false): void {
    if (this.#state !== "open") return;
    invariant(frame.length <= maxFrameBytes, `A frame of ${frame.length} bytes is over the maximum`);
    if (this.#flushing && this.#now() > this.#writeDeadlineMs) {
      return this.#finish(new NetworkError("Connection lost: the other end has stopped reading"));
    }
    this.#queue.push(frame);
    this.#bufferedBytes += frame.length + 4;
    if (!mayWait) return this.#flushSoon();
    if (this.#flushing || this.#flushScheduled) return;
    this.#flushScheduled = true;
    // When called from a microtask, nextTick runs after all other microtasks.
    nodeProcess().nextTick(() => {
      this.#flushScheduled = false;
      this.#flushSoon();
    });
  }

  #flushSoon(): void {
    if (this.#flushing || this.#queue.length === 0 || this.#state !== "open") return;
    this.#flushing = true;
    queueMicrotask(() => void this.#flush());
  }

  close(): void {
    if (this.#state !== "open") return;
    this.#flushSoon();
    if (!this.#flushing) return this.#finish();
    this.#state = "closing";
    this.#deadline = setTimeout(() => this.#finish(), closeFlushMs);
  }

  async #flush(): Promise<void> {
    try {
      while (this.#queue.length > 0) {
        const frames = this.#queue;
        this.#queue = [];
        for (let at = 0; at < frames.length;) {
          const { bytes, large, next } = this.#packer.pack(frames, at);
          await this.#write(bytes);
          this.#bufferedBytes -= bytes.length;
          if (large !== null) {
            await this.#write(large);
            this.#bufferedBytes -= large.length;
          }
          at = next;
        }
      }
      this.#flushing = false;
      this.#writeDeadlineMs = Infinity;
      if (this.#state === "closing") this.#finish();
    } catch (error) {
      // Drop unsent frames so that `bufferedBytes` stays accurate. Report the error only if not already closing.
      this.#queue = [];
      this.#finish(
        this.#state === "open" ? new NetworkError(`Cannot write: ${String(error)}`, { cause: error }) : undefined,
      );
    }
  }

  #write(bytes: Uint8Array): Promise<void> {
    this.#writeDeadlineMs = this.#now() + stalledWriteMs + bytes.length / slowestBytesPerMs;
    return this.#wire.write(bytes);
  }

  #deliver(frame: Uint8Array): void {
    if (this.#state === "open") this.onFrame(frame);
  }

  #ended(error: Error | undefined): void {
    if (this.#state !== "open") return this.#finish();
    if (error !== undefined) {
      return this.#finish(new NetworkError(`Connection lost: ${error.message}`, { cause: error }));
    }
    this.#finish(this.#reader.idle ? undefined : new NetworkError("The connection ended inside a frame"));
  }

  #finish(error?: Error): void {
    if (this.#state === "closed") return;
    this.#state = "closed";
    this.#bufferedBytes = 0;
    clearTimeout(this.#start);
    clearTimeout(this.#deadline);
    if (error === undefined && this.#queue.length === 0 && !this.#flushing) this.#wire.close();
    else this.#wire.destroy();
    this.#queue = [];
    this.#onClosed();
    // Deferred, so that callers of close() and send() are not re-entered.
    queueMicrotask(() => this.onClose(error));
  }
}
