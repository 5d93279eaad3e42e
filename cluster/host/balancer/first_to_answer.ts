import { concatBytes } from "../../../base/bytes.ts";
import type { Address, ByteConnection } from "../../../platform/mod.ts";

/** The maximum TLS record size. A client that sends more before the first response cannot fail over. */
const openingBytesMax = 16 * 1024;

/**
 * A connection that fails over to the next server if the current one closes before sending a byte, as happens to
 * clients in a stopping server's accept queue. The client's bytes are replayed, which is safe for a TLS ClientHello.
 */
export class FailoverConnection implements ByteConnection {
  readonly #dialNext: () => Promise<ByteConnection | null>;
  #server: ByteConnection;
  /** The client bytes buffered for replay, or null once failover is no longer possible. */
  #replayBuffer: Uint8Array | null = new Uint8Array(0);

  /** @param dialNext connects to the next server, or resolves to null if none is left */
  constructor(first: ByteConnection, dialNext: () => Promise<ByteConnection | null>) {
    this.#server = first;
    this.#dialNext = dialNext;
  }

  get remote(): Address {
    return this.#server.remote;
  }

  async read(into: Uint8Array): Promise<number | null> {
    while (this.#replayBuffer !== null) {
      const count = await this.#server.read(into).catch(() => null);
      if (count !== null || !await this.#failOver()) {
        this.#replayBuffer = null;
        return count;
      }
    }
    return await this.#server.read(into);
  }

  write(bytes: Uint8Array): Promise<void> {
    if (this.#replayBuffer === null || this.#replayBuffer.length + bytes.length > openingBytesMax) {
      this.#replayBuffer = null;
      return this.#server.write(bytes);
    }
    this.#replayBuffer = concatBytes([this.#replayBuffer, bytes]);
    return this.#server.write(bytes).catch(() => {}); // The pending read sees the same failure and fails over.
  }

  closeWrite(): Promise<void> {
    this.#replayBuffer = null;
    return this.#server.closeWrite();
  }

  close(): void {
    this.#replayBuffer = null;
    this.#server.close();
  }

  async #failOver(): Promise<boolean> {
    const next = this.#replayBuffer === null ? null : await this.#dialNext();
    // The client may have disconnected during the dial.
    if (next === null || this.#replayBuffer === null) {
      next?.close();
      return false;
    }
    this.#server.close();
    this.#server = next;
    await next.write(this.#replayBuffer).catch(() => {});
    return true;
  }
}
