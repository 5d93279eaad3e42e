import { shortLivedPool } from "../../base/byte_pool.ts";
import { bufferedResponse } from "../bytes_response.ts";
import { framesMediaType } from "../frames_response.ts";
import {
  http2BufferedResponseBytes,
  maxConnectionsPerClient,
  maxFrameBytes,
  maxStreamsPerConnection,
} from "../limits.ts";
import { type FrameConnection, NetworkError } from "../mod.ts";
import type { Http2Connection } from "./connection.ts";
import { StreamFrameConnection } from "./frame_connection.ts";
import { errorCode } from "./frames.ts";
import type { Field } from "./hpack_table.ts";
import type { Http2Stream } from "./stream.ts";

export interface Http2Request {
  readonly fields: readonly Field[];
  readonly body: Uint8Array | null;
  readonly signal: AbortSignal | null;
}

/** Requests to one server in the same event loop turn share a write. Those waiting for a connection share a dial. */
export class Http2Fetcher {
  readonly #dial: (signal: AbortSignal) => Promise<Http2Connection>;
  readonly #closing = new AbortController();
  #connections: Http2Connection[] = [];
  #dialling: Promise<void> | null = null;

  /** @param dial rejects with a NetworkError that is `notSent` */
  constructor(dial: (signal: AbortSignal) => Promise<Http2Connection>) {
    this.#dial = dial;
  }

  /** Rejects with NetworkError, or with the signal's reason. */
  fetch(call: Http2Request): Promise<Response> {
    return this.#onConnection(call.signal, (connection) => exchange(connection, call));
  }

  /** Implements `HttpClient.openFrames`. */
  openFrames(fields: readonly Field[], accept: (connection: FrameConnection) => void): Promise<void> {
    return this.#onConnection<void>(null, (connection) =>
      new Promise((resolve, reject) => {
        const stream = connection.open(fields, false);
        stream.onReset = (_code, reason) => reject(new NetworkError(`Cannot open a frame connection: ${reason}`));
        stream.onHeaders = (head, ended) => {
          if (ended || !head.some(([name, value]) => name === "content-type" && value === framesMediaType)) {
            reject(new NetworkError(`Cannot open a frame connection: status ${head[0]?.[1]}`));
            return stream.reset();
          }
          resolve(accept(new StreamFrameConnection(stream, maxFrameBytes)));
        };
      }));
  }

  /** Implements `HttpClient.ping`. */
  async ping(signal: AbortSignal): Promise<boolean> {
    signal.throwIfAborted();
    const connection = this.#connections.find((each) => each.canOpen);
    return connection !== undefined && await unlessAborted(connection.ping(), signal);
  }

  /** Calls `send` with a connection that has room for a stream, and again if the server refuses the stream. */
  async #onConnection<T>(
    signal: AbortSignal | null,
    send: (connection: Http2Connection) => Promise<T | "refused">,
  ): Promise<T> {
    for (let tries = 0; tries <= maxConnectionsPerClient; tries++) {
      signal?.throwIfAborted();
      if (this.#closing.signal.aborted) throw new NetworkError("The HTTP client is closed", { notSent: true });
      const connection = this.#connections.find((each) => each.canOpen && each.streams < maxStreamsPerConnection);
      if (connection === undefined) {
        await unlessAborted(this.#dialling ??= this.#connect().finally(() => this.#dialling = null), signal);
        continue;
      }
      const result = await send(connection);
      if (result !== "refused") return result;
    }
    throw new NetworkError("The server takes no request", { notSent: true });
  }

  close(): void {
    this.#closing.abort();
    for (const connection of this.#connections.splice(0)) connection.close();
  }

  async #connect(): Promise<void> {
    this.#connections = this.#connections.filter(({ closed }) => !closed);
    if (this.#connections.length >= maxConnectionsPerClient) {
      throw new NetworkError("Too many requests at once", { notSent: true });
    }
    this.#connections.push(await this.#dial(this.#closing.signal));
    if (this.#closing.signal.aborted) this.close();
  }
}

function unlessAborted<T>(work: Promise<T>, signal: AbortSignal | null): Promise<T> {
  return new Promise((resolve, reject) => {
    const abort = () => reject(signal?.reason);
    signal?.addEventListener("abort", abort);
    work.then(resolve, reject).finally(() => signal?.removeEventListener("abort", abort));
  });
}

/** Sends one request. "refused" means that the server did not process it, so any retry is safe (RFC 9113 8.7). */
function exchange(connection: Http2Connection, { fields, body, signal }: Http2Request): Promise<Response | "refused"> {
  return new Promise((resolve, reject) => {
    const stream = connection.open(fields, body === null);
    let isWhole = false;
    let fail: (error: unknown) => void = reject;
    const abort = () => stream.reset();
    const finish = () => signal?.removeEventListener("abort", abort);
    signal?.addEventListener("abort", abort);
    stream.onReset = (code, reason) => {
      finish();
      if (code === errorCode.refusedStream && !stream.headersSeen) resolve("refused");
      // A reset after a complete response only stops the request body, and is not an error.
      else if (!isWhole) fail(signal?.aborted ? signal.reason : new NetworkError(`The answer broke off: ${reason}`));
    };
    stream.onHeaders = (head, ended) => {
      const init = { status: Number(head[0]?.[1]), headers: head.slice(1) as [string, string][] };
      const reader = ended || (stream.expectedBytes ?? Infinity) <= http2BufferedResponseBytes
        ? bufferedBodyReader(stream, init, resolve, reject)
        : bodyReader(stream, init, resolve);
      fail = reader.fail;
      stream.onData = (bytes, last) => {
        reader.take(bytes, last);
        isWhole = last;
        if (last) finish();
      };
      stream.onHeaders = () => stream.onData(noBytes, true);
      if (ended) stream.onData(noBytes, true);
    };
    if (body !== null) stream.sendData(body, true);
  });
}

const noBytes = new Uint8Array(0);

interface BodyReader {
  /** @param bytes valid only during the call */
  take(bytes: Uint8Array, last: boolean): void;
  fail(error: unknown): void;
}

function bufferedBodyReader(
  stream: Http2Stream,
  init: ResponseInit,
  resolve: (response: Response) => void,
  fail: (error: unknown) => void,
): BodyReader {
  const whole = shortLivedPool.take(stream.expectedBytes ?? 0);
  let length = 0;
  return {
    fail,
    take(bytes, last) {
      whole.set(bytes, length);
      length += bytes.length;
      stream.taken(bytes.length);
      if (last) resolve(bufferedResponse(whole, init));
    },
  };
}

/** Streams a response body with backpressure. Data received before a failure is delivered before the error. */
function bodyReader(stream: Http2Stream, init: ResponseInit, resolve: (response: Response) => void): BodyReader {
  const queue: Uint8Array<ArrayBuffer>[] = [];
  let end: "not yet" | "in order" | { readonly error: unknown } = "not yet";
  let wake = () => {};
  const body = new ReadableStream<Uint8Array<ArrayBuffer>>({
    async pull(controller) {
      while (queue.length === 0 && end === "not yet") await new Promise<void>((resolve) => wake = resolve);
      const [first] = queue;
      if (first === undefined) return typeof end === "object" ? controller.error(end.error) : controller.close();
      const chunk = queue.length === 1 ? first : shortLivedPool.concat(queue);
      queue.length = 0;
      if (!stream.closed) stream.taken(chunk.length);
      controller.enqueue(chunk);
    },
    cancel: () => stream.reset(),
  }, { highWaterMark: 0 });
  resolve(new Response(body, init));
  return {
    take(bytes, last) {
      if (bytes.length > 0) queue.push(shortLivedPool.copy(bytes));
      if (last) end = "in order";
      wake();
    },
    fail(error) {
      end = { error };
      wake();
    },
  };
}
