import { shortLivedPool } from "../../base/byte_pool.ts";
import { emptyBytes } from "../../base/bytes.ts";
import { toError } from "../../base/errors.ts";
import { FrameReader } from "../framing.ts";
import { type FrameConnection, NetworkError } from "../mod.ts";
import type { Http2Stream } from "./stream.ts";

/** Carries length-prefixed frames in both directions of an HTTP/2 stream whose headers have been exchanged. */
export class StreamFrameConnection implements FrameConnection {
  /** The request that opened the stream has the identity and the address. */
  readonly peer = null;
  readonly remote = "";
  onFrame: (frame: Uint8Array) => void = () => {};
  onClose: (error?: Error) => void = () => {};
  readonly #stream: Http2Stream;
  #isOpen = true;

  constructor(stream: Http2Stream, maxReceivedBytes: number) {
    this.#stream = stream;
    const reader = new FrameReader(maxReceivedBytes);
    const deliver = (frame: Uint8Array) => void (this.#isOpen && this.onFrame(frame));
    stream.onData = (bytes, ended) => {
      stream.taken(bytes.length);
      try {
        reader.push(bytes, deliver);
      } catch (error) {
        this.#finish(toError(error));
        stream.reset();
      }
      if (ended) this.close();
    };
    stream.onHeaders = () => this.close();
    stream.onReset = (_code, reason) => this.#finish(new NetworkError(`Connection lost: ${reason}`));
  }

  get bufferedBytes(): number {
    return this.#stream.bufferedBytes;
  }

  send(frame: Uint8Array): void {
    const prefix = shortLivedPool.take(4);
    new DataView(prefix.buffer, prefix.byteOffset).setUint32(0, frame.length);
    this.#stream.sendParts([prefix, frame]);
  }

  close(): void {
    this.#stream.sendData(emptyBytes, true);
    this.#finish();
  }

  #finish(error?: Error): void {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    // The callback is deferred, so that a caller of close() is not re-entered.
    queueMicrotask(() => this.onClose(error));
  }
}
