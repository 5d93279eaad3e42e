import { shortLivedPool } from "../../base/byte_pool.ts";
import { toError } from "../../base/errors.ts";
import { http2Limits } from "./limits.ts";

/** Coalesces a connection's data of one event loop turn into writes of at most `http2Limits.transportWriteBytes`. */
export class WriteQueue {
  /** The bytes must not be modified until the promise resolves. */
  readonly #write: (bytes: Uint8Array) => Promise<void>;
  readonly #drained: () => void;
  readonly #failed: (error: Error) => void;
  readonly #defer: (flush: () => void) => void;
  #parts: Uint8Array[] = [];
  #bytes = 0;
  #writing = false;
  #closed = false;
  #onEmpty: (() => void) | null = null;
  /** A reusable buffer for large writes, allocated lazily. */
  #buffer: Uint8Array | null = null;

  constructor(
    write: (bytes: Uint8Array) => Promise<void>,
    drained: () => void,
    failed: (error: Error) => void,
    defer = (flush: () => void) => queueMicrotask(flush),
  ) {
    this.#defer = defer;
    this.#write = write;
    this.#drained = drained;
    this.#failed = failed;
  }

  /** The bytes that the kernel has not accepted yet. */
  get bytes(): number {
    return this.#bytes;
  }

  push(bytes: Uint8Array): void {
    if (this.#closed) return;
    this.#parts.push(bytes);
    this.#bytes += bytes.length;
    if (this.#writing) return;
    this.#writing = true;
    this.#defer(() => void this.#flush());
  }

  /** Stops accepting data, flushes the queue and then calls `then`. */
  end(then: () => void): void {
    if (this.#closed) return;
    this.#closed = true;
    if (this.#writing) this.#onEmpty = then;
    else then();
  }

  /** Discards the queue after the transport has closed. It is a no-op after {@linkcode end}. */
  close(then: () => void): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#parts = [];
    then();
  }

  async #flush(): Promise<void> {
    try {
      while (this.#parts.length > 0) {
        const parts = this.#parts;
        this.#parts = [];
        await this.#writeAll(parts);
      }
      this.#writing = false;
    } catch (error) {
      this.#parts = [];
      this.#failed(toError(error));
    }
    this.#onEmpty?.();
    this.#onEmpty = null;
  }

  /** Concatenates `parts`. Large results reuse one buffer to avoid page faults, and are valid until the next write. */
  #joined(parts: readonly Uint8Array[], length: number): Uint8Array {
    if (length <= http2Limits.transportSmallWriteBytes || length > http2Limits.transportWriteBytes) {
      return shortLivedPool.concat(parts);
    }
    this.#buffer ??= new Uint8Array(http2Limits.transportWriteBytes);
    let at = 0;
    for (const part of parts) {
      this.#buffer.set(part, at);
      at += part.length;
    }
    return this.#buffer.subarray(0, length);
  }

  async #writeAll(parts: readonly Uint8Array[]): Promise<void> {
    for (let from = 0; from < parts.length;) {
      let to = from;
      let length = 0;
      do length += (parts[to++] as Uint8Array).length; while (
        to < parts.length && length + (parts[to] as Uint8Array).length <= http2Limits.transportWriteBytes
      );
      const bytes = to === from + 1 ? parts[from] as Uint8Array : this.#joined(parts.slice(from, to), length);
      await this.#write(bytes);
      this.#bytes -= bytes.length;
      from = to;
      this.#drained();
    }
  }
}
