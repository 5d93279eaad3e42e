import type { BatchRequest } from "../api/batch.ts";
import { methodNotAllowed } from "../api/status.ts";
import {
  decodeWrite,
  encodeReply,
  maxStreamedWrites,
  misdirectedStatus,
  type StreamedWrite,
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
  /** The streams that still take writes, oldest first. */
  readonly #streams = new Set<{ readonly user: string; readonly end: () => void }>();
  #isStopping = false;

  /** The parameters are those of `handleBatch`. */
  constructor(handle: Handler, exchangeOf: ExchangeFactory) {
    this.#handle = handle;
    this.#exchangeOf = exchangeOf;
  }

  readonly open: Handler = async (exchange) => {
    const { method } = exchange.request;
    if (method !== "GET") throw methodNotAllowed({ group: "sauropod.dev", resource: "writes" }, method.toLowerCase());
    return new FramesResponse((connection) => this.#serve(connection, exchange));
  };

  /** Tells every client to send further writes elsewhere. A stream closes when its running writes have responses. */
  stop(): void {
    this.#isStopping = true;
    for (const { end } of this.#streams) end();
  }

  /** Ends the oldest stream instead of refusing a new one, so that idle or abandoned streams lock nobody out. */
  #makeRoomFor(user: string): void {
    const all = [...this.#streams];
    const own = all.filter((each) => each.user === user);
    if (own.length >= limits.writeStreamsPerUser) own[0]?.end();
    else if (all.length >= limits.writeStreams) all[0]?.end();
  }

  #serve(connection: FrameConnection, opening: Exchange): void {
    const exchangeOf = innerExchanges(opening, this.#exchangeOf);
    let accepted = 0;
    let running = 0;
    let isEnding = false;
    const end = () => {
      this.#streams.delete(stream);
      if (!isEnding) connection.send(encodeReply({ number: accepted, response: null }));
      isEnding = true;
      if (running === 0) connection.close();
    };
    const stream = { user: opening.user.name, end };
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
    connection.onClose = () => this.#streams.delete(stream);
    this.#makeRoomFor(stream.user);
    this.#streams.add(stream);
    if (this.#isStopping) end();
  }

  async #respond(
    frame: Uint8Array,
    exchangeOf: (write: BatchRequest) => Exchange,
  ): Promise<WriteStreamReply["response"]> {
    let write: StreamedWrite;
    let exchange: Exchange;
    try {
      write = decodeWrite(frame);
      exchange = exchangeOf(write);
    } catch {
      // As an ordinary request, a malformed write gets its proper error without affecting the others.
      return misdirectedStatus;
    }
    // The response to a deletecollection is a list, which may not fit into a frame.
    const isList = exchange.info.kind === "resource" && exchange.info.verb === "deletecollection";
    if (!isBatchable(exchange) || isList) return misdirectedStatus;
    const response = await this.#handle(exchange);
    return write.ignoresResult && response.ok ? response.status : await toBatchResponse(response, exchange);
  }
}
