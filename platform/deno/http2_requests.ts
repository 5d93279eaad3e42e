import { shortLivedPool } from "../../base/byte_pool.ts";
import { BytesRequest, BytesResponse, PartsResponse } from "../bytes_response.ts";
import { FramesResponse } from "../frames_response.ts";
import { headerLines } from "../header_lines.ts";
import { errorCode, type Field, Http2Connection, type Http2Stream, StreamFrameConnection } from "../http2/mod.ts";
import {
  closeFlushMs,
  http2BufferedRequestBytes,
  http2ResetBurst,
  http2SendBufferBytes,
  http2StreamsPerConnection,
  maxRequestFrameBytes,
} from "../limits.ts";
import { NetworkError } from "../mod.ts";
import { nodeProcess } from "./node_process.ts";
import { Http2Timeouts } from "./stream_times.ts";
import type { TimeDeps } from "./request_times.ts";
import type { Wire } from "./wire.ts";

type Body = Uint8Array<ArrayBuffer> | ReadableStream<Uint8Array<ArrayBuffer>> | null;

/** Handles one request. It must never reject. */
export type RequestHandler = (request: Request) => Promise<Response>;

/**
 * Serves one HTTP/2 connection directly on the TLS socket. The output of all streams in one event loop turn is sent in
 * a single TLS write. `platform/http2` enforces limits on everything the peer sends.
 */
export function serveRequests(wire: Wire, answer: RequestHandler, time: TimeDeps): Http2Connection {
  let deadline: ReturnType<typeof setTimeout> | undefined;
  const connection = new Http2Connection({
    role: "server",
    concurrentStreamsMax: http2StreamsPerConnection,
    nuisanceBurst: http2ResetBurst,
    write: (bytes) => wire.write(bytes),
    // Flush after all microtasks, so that a response shares a write with the watch event that is ready before it.
    defer: (flush) => queueMicrotask(() => nodeProcess().nextTick(flush)),
    end: () => wire.close(),
    now: () => performance.now(),
    onStream: (stream, fields, ended) => {
      times.begun();
      serveRequestStream(stream, fields, ended, { answer, times });
    },
    onClose: () => {
      times.release();
      deadline = setTimeout(() => wire.destroy(), closeFlushMs);
    },
  });
  const times = new Http2Timeouts(time, connection);
  wire.start((chunk) => connection.receive(chunk), (error) => {
    connection.ended(error);
    clearTimeout(deadline);
    wire.destroy();
  });
  return connection;
}

/** Serves one request. Its callbacks capture as little as possible, because there may be thousands of open watches. */
export function serveRequestStream(
  stream: Http2Stream,
  fields: readonly Field[],
  ended: boolean,
  { answer, times }: { readonly answer: RequestHandler; readonly times?: Pick<Http2Timeouts, "gathering"> },
): void {
  const reply = new Reply(stream);
  const expected = stream.expectedBytes;
  if (!ended && times !== undefined && expected !== undefined && expected <= http2BufferedRequestBytes) {
    const done = times.gathering(stream);
    reply.onBroken = done;
    return bufferBody(stream, expected, (body) => {
      done();
      void reply.send(fields, body, answer);
    });
  }
  void reply.send(fields, ended ? null : streamBody(stream, reply), answer);
}

/** Buffers a short request body, because a Request built from bytes is much cheaper than one built from a stream. */
function bufferBody(stream: Http2Stream, expected: number, then: (body: Uint8Array<ArrayBuffer>) => void): void {
  const body = shortLivedPool.take(expected);
  let length = 0;
  // The connection already enforces content-length, so `body` cannot overflow.
  stream.onData = (bytes, ended) => {
    body.set(bytes, length);
    length += bytes.length;
    if (!ended) return;
    stream.taken(length);
    then(body);
  };
  endAtTrailers(stream);
}

/** A request with trailers has no DATA frame that ends it. The trailers themselves are dropped. */
function endAtTrailers(stream: Http2Stream): void {
  stream.onHeaders = () => stream.onData(noBytes, true);
}

/** Streams a request body. The peer's flow control window opens as the body is read. */
function streamBody(stream: Http2Stream, reply: Reply): ReadableStream<Uint8Array<ArrayBuffer>> {
  const queue: Uint8Array<ArrayBuffer>[] = [];
  let ended = false;
  let onDataAvailable: (() => void) | null = null;
  stream.onData = (bytes, last) => {
    if (bytes.length > 0) queue.push(bytes.slice());
    ended = last;
    onDataAvailable?.();
  };
  endAtTrailers(stream);
  return new ReadableStream<Uint8Array<ArrayBuffer>>({
    start(controller) {
      reply.onBroken = () => controller.error(new NetworkError("The client has gone"));
    },
    async pull(controller) {
      if (queue.length === 0 && !ended) await new Promise<void>((resolve) => onDataAvailable = resolve);
      onDataAvailable = null;
      const bytes = queue.shift();
      if (bytes !== undefined) {
        stream.taken(bytes.length);
        controller.enqueue(bytes);
      } else {
        reply.onBroken = () => {};
        controller.close();
      }
    },
  }, { highWaterMark: 0 });
}

class Reply {
  /** Called when the stream is reset, to fail a request body that is still being read. */
  onBroken: () => void = () => {};
  readonly #stream: Http2Stream;
  #reader: ReadableStreamDefaultReader<Uint8Array> | null = null;

  constructor(stream: Http2Stream) {
    this.#stream = stream;
    stream.onReset = () => this.#onReset();
  }

  /** Cleans up when the stream is reset before the response is complete. */
  #onReset(): void {
    this.onBroken();
    this.onBroken = () => {};
    this.#stream.onDrained();
    this.#reader?.cancel().catch(() => {});
  }

  async send(fields: readonly Field[], body: Body, answer: RequestHandler): Promise<void> {
    const stream = this.#stream;
    const request = requestOf(fields, body);
    if (request === null) return stream.sendHeaders([[":status", "400"], ["content-length", "0"]], true);
    const response = await answer(request);
    // The request body is no longer needed. Ending the response discards any unread part.
    this.onBroken = () => {};
    if (stream.closed) return void response.body?.cancel().catch(() => {});
    const head = responseFields(response);
    if (response instanceof FramesResponse && !stream.remoteEnded) {
      // Data that came before the response went to the request body, so the frames would start in the middle.
      if (stream.receivedBytes > 0) return stream.reset(errorCode.protocolError);
      stream.sendHeaders(head);
      return response.accept(new StreamFrameConnection(stream, maxRequestFrameBytes));
    }
    const whole = response instanceof BytesResponse ? response.whole : null;
    const length = whole?.length ?? (response instanceof PartsResponse ? response.length : undefined);
    if (length !== undefined) head.push(["content-length", String(length)]);
    const content = request.method === "HEAD" ? null : whole ?? response.body;
    if (content === null) {
      stream.sendHeaders(head, true);
      return void response.body?.cancel().catch(() => {});
    }
    stream.sendHeaders(head);
    if (content instanceof Uint8Array) stream.sendData(content, true);
    else if (response instanceof PartsResponse) void this.#sendParts(response.parts);
    // Not awaited, because a long watch would otherwise keep its request in memory.
    else void this.#sendStream(content);
  }

  /** Sends the parts in batches, with backpressure. */
  async #sendParts(parts: readonly Uint8Array[]): Promise<void> {
    const stream = this.#stream;
    for (let from = 0; from < parts.length && !stream.closed;) {
      let to = from;
      for (let length = 0; to < parts.length && length < http2SendBufferBytes; to++) length += parts[to]?.length ?? 0;
      stream.sendParts(parts.slice(from, to), to === parts.length);
      from = to;
      if (stream.bufferedBytes > http2SendBufferBytes) await drained(stream);
    }
  }

  /** Sends a body stream with backpressure. Never rejects. */
  async #sendStream(body: ReadableStream<Uint8Array>): Promise<void> {
    const stream = this.#stream;
    const reader = body.getReader();
    this.#reader = reader;
    try {
      for (;;) {
        const { done, value } = await reader.read();
        if (done) return stream.sendData(noBytes, true);
        stream.sendData(value);
        if (stream.bufferedBytes > http2SendBufferBytes) await drained(stream);
        if (stream.closed) return void reader.cancel().catch(() => {});
      }
    } catch {
      // Reset the stream, so that the peer does not mistake a truncated body for a complete one.
      stream.reset(errorCode.internalError);
    }
  }
}

const noBytes = new Uint8Array(0);

function drained(stream: Http2Stream): Promise<void> {
  if (stream.closed) return Promise.resolve();
  return new Promise((resolve) => {
    stream.onDrained = () => {
      stream.onDrained = () => {};
      resolve();
    };
  });
}

/** Builds a Request with an `http:` URL, as seen behind TLS termination. Returns null if the headers are invalid. */
function requestOf(fields: readonly Field[], body: Body): Request | null {
  const headers: [string, string][] = [];
  let method = "";
  let path = "";
  let authority = "";
  for (const [name, value] of fields) {
    if (!name.startsWith(":")) headers.push([name, value]);
    else if (name === ":method") method = value;
    else if (name === ":path") path = value;
    else if (name === ":authority") authority = value;
    // Extended CONNECT (RFC 8441) is not supported.
    else if (name === ":protocol") return null;
  }
  if (authority === "") authority = fields.find(([name]) => name === "host")?.[1] ?? "";
  else if (!headers.some(([name]) => name === "host")) headers.push(["host", authority]);
  if (!path.startsWith("/") || method === "CONNECT") return null;
  const readOnly = method === "GET" || method === "HEAD";
  try {
    const url = `http://${authority}${path}`;
    if (body instanceof Uint8Array && !readOnly) return new BytesRequest(url, body, { method, headers });
    return new Request(url, { method, headers, body: readOnly ? null : body });
  } catch {
    return null;
  }
}

/** Headers that are not copied into HTTP/2 responses, because they describe an HTTP/1.1 connection or its framing. */
const connectionFields: ReadonlySet<string> = new Set([
  "connection",
  "content-length",
  "keep-alive",
  "transfer-encoding",
  "upgrade",
]);

function responseFields({ status, headers }: Response): Field[] {
  const fields: Field[] = [[":status", String(status)]];
  // Prefer the raw header lines, because iterating over Headers sorts and joins them.
  for (const [given, value] of headerLines(headers) ?? headers) {
    const name = given.toLowerCase();
    if (!connectionFields.has(name)) fields.push([name, value]);
  }
  return fields;
}
