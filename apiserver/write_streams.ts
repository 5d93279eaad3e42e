import type { BatchRequest } from "../api/batch.ts";
import { methodNotAllowed, tooManyRequests } from "../api/status.ts";
import {
  decodeWrite,
  encodeReply,
  maxStreamedWrites,
  misdirectedStatus,
  type WriteStreamReply,
} from "../api/write_stream.ts";
import { FramesResponse } from "../platform/frames_response.ts";
import type { FrameConnection } from "../platform/mod.ts";
import { type ExchangeFactory, innerExchanges, isBatchable, toBatchResponse } from "./batch.ts";
import type { Exchange, Handler } from "./exchange.ts";
import { limits } from "./limits.ts";

/** Serves write streams (`api/write_stream.ts`). As in a batch, each write passes every filter as the caller. */
export class WriteStreams {
  readonly #handle: Handler;
  readonly #exchangeOf: ExchangeFactory;
  /** A function for each open stream that makes it refuse further writes. */
  readonly #enders = new Set<() => void>();
  #isStopping = false;

  /** The parameters are those of `handleBatch`. */
  constructor(handle: Handler, exchangeOf: ExchangeFactory) {
    this.#handle = handle;
    this.#exchangeOf = exchangeOf;
  }

  readonly open: Handler = async (exchange) => {
    const { method } = exchange.request;
    if (method !== "GET") throw methodNotAllowed({ group: "sauropod.dev", resource: "writes" }, method.toLowerCase());
    if (this.#enders.size >= limits.writeStreams) throw tooManyRequests("Too many write streams are open.", 1);
    return new FramesResponse((connection) => this.#serve(connection, innerExchanges(exchange, this.#exchangeOf)));
  };

  /** Tells every client to send further writes elsewhere. A stream closes when its running writes have responses. */
  stop(): void {
    this.#isStopping = true;
    for (const end of this.#enders) end();
  }

  #serve(connection: FrameConnection, exchangeOf: (write: BatchRequest) => Exchange): void {
    let accepted = 0;
    let running = 0;
    let isEnding = false;
    function end(): void {
      if (!isEnding) connection.send(encodeReply({ number: accepted, response: null }));
      isEnding = true;
      if (running === 0) connection.close();
    }
    connection.onFrame = (frame) => {
      const isOverloaded = running >= maxStreamedWrites || connection.bufferedBytes > limits.writeStreamUnreadBytes;
      if (isEnding || isOverloaded) return end();
      const number = accepted++;
      running++;
      this.#respond(frame, exchangeOf).then((response) => {
        running--;
        connection.send(encodeReply({ number, response }));
        if (isEnding) end();
      }, () => connection.close());
    };
    connection.onClose = () => this.#enders.delete(end);
    this.#enders.add(end);
    if (this.#isStopping) end();
  }

  /** Rejects if the frame is malformed, which closes the stream. */
  async #respond(
    frame: Uint8Array,
    exchangeOf: (write: BatchRequest) => Exchange,
  ): Promise<WriteStreamReply["response"]> {
    const write = decodeWrite(frame);
    const exchange = exchangeOf(write);
    // The response to a deletecollection is a list, which may not fit into a frame.
    if (!isBatchable(exchange.info) || exchange.info.verb === "deletecollection") return misdirectedStatus;
    const response = await this.#handle(exchange);
    return write.ignoresResult && response.ok ? response.status : await toBatchResponse(response, exchange);
  }
}
