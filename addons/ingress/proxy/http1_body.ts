import { formatHeaderFields, parseChunkSize, parseHeaderFields } from "../core/http1.ts";
import { type HeaderField, HttpError } from "../core/message.ts";
import { chunkLineBytesMax, headBytesMax } from "../limits.ts";
import type { BodyStream, RequestLifetime } from "./call.ts";
import type { BufferedConnection } from "./wire.ts";

/** Streams an HTTP/1.1 body, reading from the connection only on demand. */
export class Http1Body implements BodyStream {
  trailers: readonly HeaderField[] = [];
  isComplete = false;
  onStart: (() => Promise<void>) | null = null;
  /** Called as soon as the last byte has been read from the connection. */
  onComplete: () => void = () => {};
  readonly #wire: BufferedConnection;
  readonly #isChunked: boolean;
  /** The bytes that remain of the body, or of the current chunk. */
  #remainingBytes: number;
  #hadChunk = false;

  /** @param length a positive length, or Infinity to read until the connection closes */
  constructor(wire: BufferedConnection, length: number | "chunked") {
    this.#wire = wire;
    this.#isChunked = length === "chunked";
    this.#remainingBytes = length === "chunked" ? 0 : length;
  }

  async read(): Promise<Uint8Array | null> {
    if (this.onStart !== null) await this.onStart();
    this.onStart = null;
    if (!this.isComplete && this.#remainingBytes === 0) await this.#nextChunk();
    if (this.isComplete) return null;
    const wire = this.#wire;
    while (wire.buffered === 0) {
      if (await wire.fill()) continue;
      if (this.#remainingBytes === Infinity && !wire.isClosed && !wire.isBroken) return null;
      throw truncatedBodyError();
    }
    const bytes = wire.take(this.#remainingBytes);
    this.#remainingBytes -= bytes.length;
    if (this.#remainingBytes === 0 && !this.#isChunked) this.#complete();
    return bytes;
  }

  async #nextChunk(): Promise<void> {
    if (this.#hadChunk && await this.#line(chunkLineBytesMax) !== "\r\n") {
      throw new HttpError(400, "a chunk is longer than it says");
    }
    this.#hadChunk = true;
    this.#remainingBytes = parseChunkSize(await this.#line(chunkLineBytesMax));
    if (this.#remainingBytes > 0) return;
    let text = "";
    for (let line = ""; line !== "\r\n"; text += line) line = await this.#line(headBytesMax - text.length);
    this.trailers = parseHeaderFields(text, false).fields;
    this.#complete();
  }

  async #line(bytesMax: number): Promise<string> {
    for (;;) {
      const line = this.#wire.takeText("line", bytesMax);
      if (line !== null) return line;
      if (!await this.#wire.fill()) throw truncatedBodyError();
    }
  }

  #complete(): void {
    this.isComplete = true;
    this.onComplete();
  }
}

function truncatedBodyError(): HttpError {
  return new HttpError(400, "the body breaks off");
}

/** Writes a body. If it is truncated, the final chunk is omitted so that the peer can detect that. */
export async function sendBody(
  wire: BufferedConnection,
  body: BodyStream,
  isChunked: boolean,
  call: RequestLifetime,
): Promise<void> {
  for (let bytes = await body.read(); bytes !== null; bytes = await body.read()) {
    await (isChunked ? wire.send(`${bytes.length.toString(16)}\r\n`, bytes, "\r\n") : wire.send("", bytes));
    call.touch();
  }
  if (isChunked) await wire.send(`0\r\n${formatHeaderFields(body.trailers)}`);
}
