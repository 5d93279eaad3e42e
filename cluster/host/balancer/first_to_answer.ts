import { concatBytes } from "../../../base/bytes.ts";
import type { Address, ByteConnection } from "../../../platform/mod.ts";

/** The maximum TLS record size. A client that sends more before the first response cannot fail over. */
const openingBytesMax = 16 * 1024;

/**
 * A connection that fails over to the next server if the current one closes before sending a byte, as happens to
 * clients in a stopping server's accept queue. The client's bytes are replayed, which is safe for a TLS ClientHello.
 */
export class FirstToAnswer implements ByteConnection {
  readonly #dialNext: () => Promise<ByteConnection | null>;
  #server: ByteConnection;
  /** The client bytes buffered for replay, or null once failover is no longer possible. */
  #opening: Uint8Array | null = new Uint8Array(0);

  /** @param dialNext connects to the next server, or resolves to null if none is left */
  constructor(first: ByteConnection, dialNext: () => Promise<ByteConnection | null>) {
    this.#server = first;
    this.#dialNext = dialNext;
  }

  get remote(): Address {
    return this.#server.remote;
  }

  async read(into: Uint8Array): Promise<number | null> {
    while (this.#opening !== null) {
      const count = await this.#server.read(into).catch(() => null);
      if (count !== null || !await this.#failOver()) {
        this.#opening = null;
        return count;
      }
    }
    return await this.#server.read(into);
  }

  write(bytes: Uint8Array): Promise<void> {
    if (this.#opening === null || this.#opening.length + bytes.length > openingBytesMax) {
      this.#opening = null;
      return this.#server.write(bytes);
    }
    this.#opening = concatBytes([this.#opening, bytes]);
    return this.#server.write(bytes).catch(() => {}); // The pending read sees the same failure and fails over.
  }

  closeWrite(): Promise<void> {
    this.#opening = null;
    return this.#server.closeWrite();
  }

  close(): void {
    this.#opening = null;
    this.#server.close();
  }

  async #failOver(): Promise<boolean> {
    const next = this.#opening === null ? null : await this.#dialNext();
    // The client may have disconnected during the dial.
    if (next === null || this.#opening === null) {
      next?.close();
      return false;
    }
    this.#server.close();
    this.#server = next;
    await next.write(this.#opening).catch(() => {});
    return true;
  }
}
