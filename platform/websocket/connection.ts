import { must } from "../../base/assert.ts";
import { concatBytes, fromUtf8, utf8 } from "../../base/bytes.ts";
import type { ByteConnection } from "../mod.ts";
import { builtinModule } from "../runtime.ts";
import { encodeMessage, type Message, MessageReader, opcodes, WebSocketError } from "./frames.ts";
import { readBytes } from "./limits.ts";

const guid = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";

/** Returns Sec-WebSocket-Accept for the client's Sec-WebSocket-Key (RFC 6455 4.2.2). */
export function acceptKey(key: string): string {
  // No library can do this, because the add-ons that run as processes load this file without the npm packages.
  const { createHash } = must(builtinModule("node:crypto"), "a browser serves no WebSocket");
  return createHash("sha1").update(key + guid).digest("base64");
}

/** Messages are pulled one at a time, which provides the backpressure that the standard WebSocket lacks. */
export class ServerWebSocket {
  readonly #connection: ByteConnection;
  readonly #reader = new MessageReader();
  readonly #messages: Message[] = [];
  readonly #buffer = new Uint8Array(readBytes);
  #closed = false;
  #closeStatus: { code: number; reason: string } = { code: 1006, reason: "" };

  constructor(connection: ByteConnection) {
    this.#connection = connection;
  }

  /** The close status, once {@linkcode read} has returned null. 1006 means that there was no close frame. */
  get ending(): { readonly code: number; readonly reason: string } {
    return this.#closeStatus;
  }

  /** Returns the next text or binary message, or null after a close, disconnect or protocol error. */
  async read(): Promise<Message | null> {
    try {
      for (;;) {
        const message = this.#messages.shift() ?? null;
        if (message === null) {
          const count = await this.#connection.read(this.#buffer);
          if (count === null) return null;
          this.#messages.push(...this.#reader.push(this.#buffer.subarray(0, count)));
          continue;
        }
        if (message.opcode === opcodes.close) return await this.#replyToClose(message.data);
        if (message.opcode === opcodes.ping) await this.#write(encodeMessage(opcodes.pong, message.data));
        if (message.opcode === opcodes.text || message.opcode === opcodes.binary) return message;
      }
    } catch (error) {
      await this.close(error instanceof WebSocketError ? error.code : 1011);
      return null;
    }
  }

  /** Sends a message and resolves when the kernel has accepted it. After a close, messages are dropped. */
  async send(data: Uint8Array | string): Promise<void> {
    if (typeof data === "string") await this.#write(encodeMessage(opcodes.text, utf8(data)));
    else await this.#write(encodeMessage(opcodes.binary, data));
  }

  async close(code = 1000, reason = ""): Promise<void> {
    if (this.#closed) return;
    this.#closeStatus = { code, reason };
    await this.#write(encodeMessage(opcodes.close, concatBytes([Uint8Array.of(code >> 8, code & 255), utf8(reason)])));
    this.#closed = true;
    this.#connection.close();
  }

  async #replyToClose(data: Uint8Array): Promise<null> {
    const [high, low] = data;
    const code = high === undefined || low === undefined ? 1005 : (high << 8) | low;
    if (!this.#closed) this.#closeStatus = { code, reason: fromUtf8(data.subarray(2)) };
    await this.#write(encodeMessage(opcodes.close, data.subarray(0, 2)));
    this.#closed = true;
    this.#connection.close();
    return null;
  }

  async #write(frame: Uint8Array): Promise<void> {
    if (this.#closed) return;
    try {
      await this.#connection.write(frame);
    } catch {
      this.#closed = true;
      this.#connection.close();
    }
  }
}

/** Returns the headers of the 101 response that accepts a WebSocket. An empty `protocol` selects none. */
export function acceptHeaders(request: Headers, protocol = ""): Headers {
  const headers = new Headers({ upgrade: "websocket", connection: "Upgrade" });
  headers.set("sec-websocket-accept", acceptKey(request.get("sec-websocket-key") ?? ""));
  if (protocol !== "") headers.set("sec-websocket-protocol", protocol);
  return headers;
}
