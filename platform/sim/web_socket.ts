import { type FrameConnection, NetworkError, type WebSocketChannel } from "../mod.ts";
import { type HttpMessage, messageBytes } from "./http_messages.ts";
import type { Endpoint } from "./network.ts";

/** The status of a connection that ended without a close frame. It is never sent (RFC 6455 7.1.5). */
const abnormalClosure = 1006;

/** Either end of a simulated WebSocket. It takes over the endpoint's callbacks and echoes a close (RFC 6455 7.1.2). */
export class SimWebSocket implements WebSocketChannel {
  readonly protocol: string;
  onMessage: (data: Uint8Array | string) => void = () => {};
  onClose: (code: number, reason: string) => void = () => {};
  readonly #endpoint: Endpoint;
  /** Sends that are queued until the handshake completes. Null afterwards. */
  #pending: (() => void)[] | null = [];
  #state: "open" | "closing" | "closed" = "open";

  constructor(endpoint: Endpoint, protocol: string) {
    this.#endpoint = endpoint;
    this.protocol = protocol;
  }

  get bufferedBytes(): number {
    return this.#endpoint.closed ? 0 : this.#endpoint.undeliveredBytes;
  }

  open(): void {
    const endpoint = this.#endpoint;
    endpoint.onMessage = (payload) => this.#receive(payload as HttpMessage); // Only HttpMessages are sent here.
    endpoint.onClose = () => this.#finish(abnormalClosure, "");
    const pending = this.#pending ?? [];
    this.#pending = null;
    for (const send of pending) send();
  }

  send(data: Uint8Array | string): void {
    if (this.#state !== "open") return;
    this.#transmit({ kind: "message", data: typeof data === "string" ? data : data.slice() });
  }

  close(code = 1000, reason = ""): void {
    if (this.#state !== "open") return;
    this.#state = "closing";
    this.#transmit({ kind: "goodbye", code, reason });
  }

  #transmit(message: HttpMessage): void {
    if (this.#pending === null) this.#endpoint.send(message, messageBytes(message));
    else this.#pending.push(() => this.#endpoint.send(message, messageBytes(message)));
  }

  #receive(message: HttpMessage): void {
    if (message.kind === "message" && this.#state === "open") this.onMessage(message.data);
    if (message.kind !== "goodbye") return;
    if (this.#state === "open") this.#transmit(message);
    this.#endpoint.close();
    this.#finish(message.code, message.reason);
  }

  #finish(code: number, reason: string): void {
    if (this.#state === "closed") return;
    this.#state = "closed";
    this.onClose(code, reason);
  }
}

/** The simulator has no HTTP/2 streams, so a WebSocket carries the connection of `HttpClient.openFrames`. */
export function framesOverWebSocket(channel: WebSocketChannel): FrameConnection {
  const connection: FrameConnection = {
    peer: null,
    remote: "",
    onFrame() {},
    onClose() {},
    send: (frame) => channel.send(frame),
    get bufferedBytes() {
      return channel.bufferedBytes;
    },
    close: () => channel.close(),
  };
  channel.onMessage = (data) => typeof data === "string" ? channel.close() : connection.onFrame(data);
  channel.onClose = (code) =>
    connection.onClose(code === abnormalClosure ? new NetworkError("Connection lost") : undefined);
  return connection;
}
