import { concatBytes } from "../../../base/bytes.ts";
import type { Address, ByteConnection } from "../../../platform/mod.ts";

/** A TLS record's most. A client that says more before it is answered stays with its server. */
const openingBytesMax = 16 * 1024;

/**
 * A connection that goes on to the next server when one hangs up before it has said a byte, as one does that stops with
 * clients in its accept queue. What the client has said so far is said again: the opening of a TLS handshake has no effect.
 */
export class FirstToAnswer implements ByteConnection {
  readonly #dialNext: () => Promise<ByteConnection | null>;
  #server: ByteConnection;
  /** Null: the connection stays where it is. */
  #opening: Uint8Array | null = new Uint8Array(0);

  /** @param dialNext null: there is no other */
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
      if (count !== null || !await this.#moveOn()) {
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
    return this.#server.write(bytes).catch(() => {}); // the read meets the same end, and moves on
  }

  closeWrite(): Promise<void> {
    this.#opening = null;
    return this.#server.closeWrite();
  }

  close(): void {
    this.#opening = null;
    this.#server.close();
  }

  async #moveOn(): Promise<boolean> {
    const next = this.#opening === null ? null : await this.#dialNext();
    // The client may have gone while it was dialled.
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
