import { concatBytes } from "../../base/bytes.ts";
import type { ByteConnection } from "../mod.ts";
import { type Message, opcodes } from "./frames.ts";

/** An in-memory WebSocket client for tests. Pass its `connection` to the server. */
export class TestWebSocketClient {
  readonly connection: ByteConnection;
  #fromServer: Uint8Array = new Uint8Array(0);
  #toServer: Uint8Array[] = [];
  #ended = false;
  #changed = Promise.withResolvers<void>();

  constructor() {
    this.connection = {
      remote: "test",
      read: async (into) => {
        while (this.#toServer.length === 0 && !this.#ended) await this.#changed.promise;
        const next = this.#toServer.shift();
        if (next === undefined) return null;
        into.set(next);
        return next.length;
      },
      write: async (bytes) => {
        this.#fromServer = concatBytes([this.#fromServer, bytes]);
        this.#wake();
      },
      closeWrite: async () => {},
      close: () => this.leave(),
    };
  }

  /** The next message; null when the connection has ended. */
  async next(): Promise<Message | null> {
    for (;;) {
      const [first = 0, second = 0, high = 0, low = 0] = this.#fromServer;
      const head = second < 126 ? 2 : 4;
      const length = second < 126 ? second : (high << 8) | low;
      if (this.#fromServer.length >= head + length && this.#fromServer.length > 0) {
        const data = this.#fromServer.slice(head, head + length);
        this.#fromServer = this.#fromServer.slice(head + length);
        return { opcode: first & 15, data };
      }
      if (this.#ended) return null;
      await this.#changed.promise;
    }
  }

  /** Sends a message of up to 125 bytes to the server. */
  say(data: Uint8Array, opcode: number = opcodes.binary): void {
    // A mask of zeros leaves the bytes as they are.
    this.#toServer.push(concatBytes([Uint8Array.of(0x80 | opcode, 0x80 | data.length, 0, 0, 0, 0), data]));
    this.#wake();
  }

  leave(): void {
    this.#ended = true;
    this.#wake();
  }

  #wake(): void {
    this.#changed.resolve();
    this.#changed = Promise.withResolvers();
  }
}
