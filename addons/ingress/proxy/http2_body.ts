import { Deque } from "../../../base/deque.ts";
import { Http2Connection, type Http2Options, type Http2Stream } from "../../../platform/http2/mod.ts";
import { type Head, type HeaderField, headerValue, hopAndFramingHeaders, HttpError } from "../core/message.ts";
import { bufferBytes } from "../limits.ts";
import type { Body, BodyStream, RequestLifetime } from "./call.ts";
import type { BufferedConnection } from "./wire.ts";

/** Sets up the part of an HTTP/2 connection that client and server share. */

export function createHttp2Connection(
  wire: BufferedConnection,
  options: Omit<Http2Options, "write" | "end">,
): Http2Connection {
  return new Http2Connection({ ...options, write: (bytes) => wire.connection.write(bytes), end: () => wire.close() });
}

/** Feeds received bytes to the HTTP/2 connection until the wire closes. */
export async function readLoop(wire: BufferedConnection, connection: Http2Connection): Promise<void> {
  do connection.receive(wire.take(Infinity)); while (await wire.fill());
  connection.ended();
}

/** @throws HttpError */
export function headFromFields(all: readonly HeaderField[]): Head {
  const length = headerValue(all, "content-length");
  if (length !== undefined && !/^\d{1,15}$/.test(length)) throw new HttpError(400, "invalid Content-Length");
  return { fields: endToEnd(all), length: length === undefined ? null : Number(length), upgrade: "" };
}

function endToEnd(all: readonly HeaderField[]): HeaderField[] {
  const fields = all.filter(([name]) => name[0] !== ":" && name !== "cookie" && !hopAndFramingHeaders.has(name));
  // HTTP/2 may split the Cookie header, but HTTP/1.1 needs it joined (RFC 9113 8.2.3).
  const cookie = headerValue(all, "cookie", "; ");
  return cookie === undefined ? fields : [...fields, ["cookie", cookie]];
}

export function fieldsFromHead({ fields, length }: Head): readonly HeaderField[] {
  return length === null ? fields : [...fields, ["content-length", String(length)]];
}

export function isEmpty(body: Body): boolean {
  return body instanceof Uint8Array && body.length === 0;
}

/** The body of an HTTP/2 stream. The peer's window opens as it is read, which bounds the buffered bytes. */
export class Http2Body implements BodyStream {
  trailers: readonly HeaderField[] = [];
  readonly #stream: Http2Stream;
  readonly #chunks = new Deque<{ readonly bytes: Uint8Array; length: number }>();
  /** The last queued buffer. Small frames are appended to it, as separate buffers cost 100 times their size. */
  #last: { readonly bytes: Uint8Array; length: number } | undefined;
  #state: "open" | "complete" | "broken" = "open";
  #wake: () => void = () => {};

  constructor(stream: Http2Stream, call: RequestLifetime) {
    this.#stream = stream;
    stream.onData = (bytes, ended) => {
      if (bytes.length > 0) this.#enqueue(bytes);
      this.#setState(ended ? "complete" : "open");
    };
    stream.onHeaders = (fields) => {
      this.trailers = endToEnd(fields);
      this.#setState("complete");
    };
    call.onEnd(() => this.breakOff());
  }

  /** Marks the body as truncated unless it is complete: a server may reset the stream after a full response. */
  breakOff(): void {
    this.#setState("broken");
  }

  async read(): Promise<Uint8Array | null> {
    for (;;) {
      const piece = this.#chunks.shift();
      if (piece !== undefined) {
        if (piece === this.#last) this.#last = undefined;
        if (!this.#stream.closed) this.#stream.taken(piece.length);
        return piece.bytes.subarray(0, piece.length);
      }
      if (this.#state === "complete") return null;
      if (this.#state === "broken") throw new HttpError(400, "the body breaks off");
      await new Promise<void>((resolve) => this.#wake = resolve);
    }
  }

  #enqueue(bytes: Uint8Array): void {
    let last = this.#last;
    if (last === undefined || last.length + bytes.length > last.bytes.length) {
      last = { bytes: new Uint8Array(Math.max(bytes.length, last === undefined ? 0 : bufferBytes)), length: 0 };
      this.#chunks.push(this.#last = last);
    }
    last.bytes.set(bytes, last.length);
    last.length += bytes.length;
  }

  #setState(state: "open" | "complete" | "broken"): void {
    if (this.#state === "open") this.#state = state;
    this.#wake();
  }
}

/** Sends a non-empty body, respecting the peer's flow control window, and ends the stream. */
export async function sendData(stream: Http2Stream, body: Body, call: RequestLifetime): Promise<void> {
  if (body instanceof Uint8Array) return stream.sendData(body, true);
  let wake = () => {};
  stream.onDrained = () => wake();
  call.onEnd(() => wake());
  for (let bytes = await body.read(); bytes !== null; bytes = await body.read()) {
    stream.sendData(bytes);
    while (stream.bufferedBytes > 0 && !call.isOver) await new Promise<void>((resolve) => wake = resolve);
    if (call.isOver || stream.closed) return;
    call.touch();
  }
  if (body.trailers.length > 0) stream.sendTrailers(body.trailers);
  else stream.sendParts([], true);
}
