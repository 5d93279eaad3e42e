import { errorCode } from "./frames.ts";
import type { Field } from "./hpack_table.ts";

export interface StreamOwner {
  writeHeaders(stream: Http2Stream, fields: readonly Field[], end: boolean): void;
  ready(stream: Http2Stream): void;
  reset(stream: Http2Stream, code: number): void;
  /** Called when the application has consumed `bytes` of received data. */
  taken(stream: Http2Stream, bytes: number): void;
  /** Both sides have ended. */
  done(stream: Http2Stream): void;
}

/** The payload of one DATA frame. */
export interface DataChunk {
  readonly parts: readonly Uint8Array[];
  readonly length: number;
  readonly end: boolean;
}

/**
 * An HTTP/2 stream. Set its callbacks in the same tick in which you receive it; they run synchronously. If the stream
 * does not end cleanly in both directions, `onReset` is the last callback.
 */
export class Http2Stream {
  readonly id: number;
  /** Called with response headers on a client, and with trailers on either side. */
  onHeaders: (fields: readonly Field[], ended: boolean) => void = () => {};
  /** `bytes` is valid only during the callback. Call {@linkcode taken} once the data is consumed. */
  onData: (bytes: Uint8Array, ended: boolean) => void = () => {};
  /** Called with the RST_STREAM code and a readable reason. `refusedStream` means the request was not processed. */
  onReset: (code: number, reason: string) => void = () => {};
  /** Called when the send queue becomes empty. */
  onDrained: () => void = () => {};

  readonly #port: StreamOwner;
  #queue: Uint8Array[] = [];
  /** The index of the next part in the queue, which avoids shifting a long array. */
  #head = 0;
  #queuedBytes = 0;
  #trailers: readonly Field[] | null = null;
  #sendEnded = false;
  /** Whether END_STREAM has been passed to the connection. */
  localEnded = false;
  remoteEnded = false;
  /** Once true, nothing more is sent or delivered. */
  closed = false;

  sendWindow: number;
  receiveWindow: number;
  /** The bytes received but not yet reported to {@linkcode taken}. */
  held = 0;
  /** The consumed bytes not yet returned to the peer in a WINDOW_UPDATE. */
  credit = 0;
  /** The body's content-length, if it has one. */
  expectedBytes: number | undefined;
  receivedBytes = 0;
  headersSeen = false;
  headersSent = false;
  /** On a server, the monotonic time of the request's headers. */
  openedAtMs = 0;
  /** Whether the response is complete, so that the rest of the request is checked but not delivered. */
  discardsInput = false;
  asksForHead = false;
  /** Whether the stream is in the connection's list of streams with data to send. */
  queued = false;

  constructor(id: number, port: StreamOwner, windows: { send: number; receive: number }) {
    this.id = id;
    this.#port = port;
    this.sendWindow = windows.send;
    this.receiveWindow = windows.receive;
  }

  /** The bytes waiting for the peer's window or the transport. The caller must limit them. */
  get bufferedBytes(): number {
    return this.#queuedBytes;
  }

  sendHeaders(fields: readonly Field[], end = false): void {
    if (this.closed || this.#sendEnded) return;
    this.#sendEnded = end;
    this.localEnded = end;
    this.headersSent = true;
    this.#port.writeHeaders(this, fields, end);
    if (end) this.#finish();
  }

  /** Queues data without copying it. The caller must not modify `bytes` afterwards. */
  sendData(bytes: Uint8Array, end = false): void {
    this.sendParts([bytes], end);
  }

  /** Like `sendData`, for several buffers that may share a frame. */
  sendParts(parts: readonly Uint8Array[], end = false): void {
    if (this.closed || this.#sendEnded) return;
    this.#sendEnded = end;
    for (const bytes of parts) {
      if (bytes.length > 0) this.#queue.push(bytes);
      this.#queuedBytes += bytes.length;
    }
    this.#port.ready(this);
  }

  /** Ends the stream with trailers, which are sent after all queued data. */
  sendTrailers(fields: readonly Field[]): void {
    if (this.closed || this.#sendEnded) return;
    this.#sendEnded = true;
    this.#trailers = fields;
    this.#port.ready(this);
  }

  reset(code: number = errorCode.cancel): void {
    if (!this.closed) this.#port.reset(this, code);
  }

  taken(bytes: number): void {
    if (bytes > 0) this.#port.taken(this, bytes);
  }

  /**
   * Internal. Returns up to `bytesMax` bytes for the next DATA frame, or null if there is nothing to send now. Once the
   * queue is empty, it also writes any pending trailers.
   */
  next(bytesMax: number): DataChunk | null {
    if (this.#queuedBytes === 0) {
      if (!this.#sendEnded || this.localEnded) return null;
      return this.#writeTrailers() ? null : this.#last({ parts: [], length: 0, end: true });
    }
    if (bytesMax <= 0) return null;
    const piece = this.#take(bytesMax);
    if (this.#queuedBytes > 0) return piece;
    if (!this.#sendEnded) queueMicrotask(() => this.closed || this.onDrained());
    return this.#sendEnded && this.#trailers === null ? this.#last({ ...piece, end: true }) : piece;
  }

  #take(bytesMax: number): DataChunk {
    const parts: Uint8Array[] = [];
    let length = 0;
    for (; this.#head < this.#queue.length && length < bytesMax;) {
      const part = this.#queue[this.#head] as Uint8Array;
      const bytesLeft = bytesMax - length;
      parts.push(part.length <= bytesLeft ? part : part.subarray(0, bytesLeft));
      length += Math.min(part.length, bytesLeft);
      if (part.length <= bytesLeft) this.#head++;
      else this.#queue[this.#head] = part.subarray(bytesLeft);
    }
    this.#queuedBytes -= length;
    if (this.#queuedBytes === 0) {
      this.#queue = [];
      this.#head = 0;
    }
    return { parts, length, end: false };
  }

  /** Internal. Whether only trailers or an empty END_STREAM frame remain, which need no flow control window. */
  get endsNow(): boolean {
    return this.#sendEnded && !this.localEnded && this.#queuedBytes === 0;
  }

  /** Internal. Ends all callbacks. */
  discardInput(): void {
    this.discardsInput = true;
    this.onHeaders = this.onData = this.onReset = () => {};
  }

  /** Internal. Marks the stream as closed and discards its queue. */
  close(): void {
    this.closed = true;
    this.#queue = [];
    this.#head = 0;
    this.#queuedBytes = 0;
  }

  #last(piece: DataChunk): DataChunk {
    this.localEnded = true;
    // Finish only after the caller has written the frame.
    queueMicrotask(() => this.#finish());
    return piece;
  }

  #writeTrailers(): boolean {
    if (this.#trailers === null) return false;
    this.localEnded = true;
    this.#port.writeHeaders(this, this.#trailers, true);
    this.#finish();
    return true;
  }

  #finish(): void {
    if (!this.closed) this.#port.done(this);
  }
}
