import type { ByteConnection } from "../mod.ts";
import { controlFrame, dataFrame, flagFin, FrameReader, frameTypes, type RawFrame, SpdyError } from "./frames.ts";
import { HeaderDecoder, HeaderEncoder, type SpdyHeaders } from "./header_block.ts";
import { maxDataBytes, maxStreams, maxUnreadBytes } from "./limits.ts";

/** The transport of a connection: a socket, or a WebSocket's binary messages. */
export interface SpdyTransport {
  /** The next bytes; null at the end. */
  read(): Promise<Uint8Array | null>;
  /** Resolves when the buffer can take more. */
  write(bytes: Uint8Array): Promise<void>;
  close(): void;
}

export function byteTransport(connection: ByteConnection, readBytes: number): SpdyTransport {
  const buffer = new Uint8Array(readBytes);
  return {
    async read() {
      const count = await connection.read(buffer);
      return count === null ? null : buffer.slice(0, count);
    },
    write: (bytes) => connection.write(bytes),
    close: () => connection.close(),
  };
}

const statusProtocolError = 1;
const statusRefused = 3;
const statusCancel = 5;

export class SpdyStream {
  readonly id: number;
  readonly headers: SpdyHeaders;
  readonly #connection: SpdyConnection;
  readonly #chunks: Uint8Array[] = [];
  readonly #isOpenedHere: boolean;
  #ended = false;
  #reset = false;
  #writeEnded = false;
  #wake: () => void = () => {};

  /** @param isOpenedHere whether this end opened the stream */
  constructor(connection: SpdyConnection, id: number, headers: SpdyHeaders, isOpenedHere = false) {
    this.#isOpenedHere = isOpenedHere;
    this.#connection = connection;
    this.id = id;
    this.headers = headers;
  }

  get isReset(): boolean {
    return this.#reset;
  }

  /** Returns the next chunk, or null once the peer has half-closed or the stream was reset. */
  async read(): Promise<Uint8Array | null> {
    for (;;) {
      const chunk = this.#chunks.shift();
      if (chunk !== undefined) {
        this.#connection.consumed(chunk.length);
        return chunk;
      }
      if (this.#ended) return null;
      await new Promise<void>((resolve) => void (this.#wake = resolve));
    }
  }

  /** Writes `bytes`. They are silently dropped if the stream was reset or ended. */
  async write(bytes: Uint8Array): Promise<void> {
    for (let at = 0; at < bytes.length; at += maxDataBytes) {
      if (this.#reset || this.#writeEnded) return;
      await this.#connection.send(dataFrame(this.id, 0, bytes.subarray(at, at + maxDataBytes)));
    }
  }

  /** Half-closes the stream. Idempotent. */
  async end(): Promise<void> {
    if (this.#writeEnded || this.#reset) return;
    this.#writeEnded = true;
    await this.#connection.send(dataFrame(this.id, flagFin, new Uint8Array(0)));
    this.#forgetWhenDone();
  }

  take(bytes: Uint8Array, fin: boolean): void {
    if (this.#ended) return this.#connection.consumed(bytes.length);
    if (bytes.length > 0) this.#chunks.push(bytes);
    if (fin) this.#ended = true;
    this.#wake();
    this.#forgetWhenDone();
  }

  breakOff(): void {
    this.#reset = true;
    this.#ended = true;
    // A client keeps unread data, because Go's server resets streams right after a command's last output.
    if (!this.#isOpenedHere) { for (const chunk of this.#chunks.splice(0)) this.#connection.consumed(chunk.length); }
    this.#wake();
  }

  #forgetWhenDone(): void {
    if (this.#ended && this.#writeEnded) this.#connection.forget(this.id);
  }
}

/**
 * Either end of the SPDY/3.1 subset that Kubernetes uses: bidirectional streams that the client opens. There is no flow
 * control, because Go's implementation ignores it, so one slow reader stalls the whole connection.
 * @see SPDY Protocol Draft 3.1; kubernetes staging/src/k8s.io/streaming/pkg/httpstream/spdy
 */
export class SpdyConnection {
  readonly #transport: SpdyTransport;
  readonly #accept: (stream: SpdyStream) => boolean;
  readonly #reader = new FrameReader();
  readonly #decoder = new HeaderDecoder();
  readonly #encoder = new HeaderEncoder();
  readonly #streams = new Map<number, SpdyStream>();
  #lastStream = 0;
  #unread = 0;
  #resumeReading: () => void = () => {};
  #closed = false;

  /** @param accept called on a server with each new stream. It returns false to reject the stream. */
  constructor(carrier: SpdyTransport, accept: (stream: SpdyStream) => boolean = () => false) {
    this.#transport = carrier;
    this.#accept = accept;
  }

  /** Opens a stream as a client. It may be written to at once. */
  async open(headers: SpdyHeaders): Promise<SpdyStream> {
    const id = this.#lastStream === 0 ? 1 : this.#lastStream + 2;
    this.#lastStream = id;
    const stream = new SpdyStream(this, id, headers, true);
    this.#streams.set(id, stream);
    // The associated stream ID, priority and credential slot are all zero.
    const head = [id, 0, new Uint8Array(2)] as const;
    await this.send(controlFrame(frameTypes.synStream, 0, ...head, this.#encoder.encode(headers)));
    return stream;
  }

  /** Processes frames until the peer disconnects or violates the protocol. Never rejects. */
  async run(): Promise<void> {
    try {
      for (let bytes = await this.#transport.read(); bytes !== null; bytes = await this.#transport.read()) {
        for (const frame of this.#reader.push(bytes)) await this.#handleFrame(frame);
        while (this.#unread > maxUnreadBytes && !this.#closed) {
          await new Promise<void>((resolve) => void (this.#resumeReading = resolve));
        }
      }
    } catch (error) {
      if (error instanceof SpdyError) {
        await this.send(controlFrame(frameTypes.goaway, 0, this.#lastStream, statusProtocolError));
      }
    }
    this.close();
  }

  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    for (const stream of this.#streams.values()) stream.breakOff();
    this.#streams.clear();
    this.#resumeReading();
    this.#transport.close();
  }

  /** Streams call this to write a frame. */
  async send(frame: Uint8Array): Promise<void> {
    if (this.#closed) return;
    try {
      await this.#transport.write(frame);
    } catch {
      this.close();
    }
  }

  /** Streams call this when their reader has taken bytes. */
  consumed(bytes: number): void {
    this.#unread -= bytes;
    if (this.#unread <= maxUnreadBytes) this.#resumeReading();
  }

  forget(id: number): void {
    this.#streams.delete(id);
  }

  async #handleFrame(frame: RawFrame): Promise<void> {
    if (frame.kind === "data") {
      const stream = this.#streams.get(frame.stream);
      if (stream === undefined) return; // The stream was reset while this frame was in flight.
      this.#unread += frame.payload.length;
      return stream.take(frame.payload, (frame.flags & flagFin) !== 0);
    }
    switch (frame.type) {
      case frameTypes.synStream:
        return await this.#open(frame.payload, frame.flags);
      case frameTypes.rstStream: {
        const id = wordAt(frame.payload, 0);
        const stream = this.#streams.get(id);
        this.#streams.delete(id);
        return stream?.breakOff();
      }
      case frameTypes.synReply:
      case frameTypes.headers:
        this.#decoder.decode(frame.payload.subarray(4)); // Decoded only to keep the inflater's state in sync.
        return;
      case frameTypes.ping:
        return await this.send(controlFrame(frameTypes.ping, 0, wordAt(frame.payload, 0)));
      default: // SETTINGS, WINDOW_UPDATE and GOAWAY are ignored.
    }
  }

  async #open(payload: Uint8Array, flags: number): Promise<void> {
    const id = wordAt(payload, 0) & 0x7fff_ffff;
    if (payload.length < 10) throw new SpdyError("SYN_STREAM ends early");
    const headers = this.#decoder.decode(payload.subarray(10));
    if (id % 2 === 0 || id <= this.#lastStream) throw new SpdyError(`stream ${id} cannot be opened`);
    this.#lastStream = id;
    const stream = new SpdyStream(this, id, headers);
    if (this.#streams.size >= maxStreams) return await this.#refuse(id, statusRefused);
    this.#streams.set(id, stream);
    await this.send(controlFrame(frameTypes.synReply, 0, id, this.#encoder.encode(new Map())));
    if ((flags & flagFin) !== 0) stream.take(new Uint8Array(0), true);
    if (this.#accept(stream)) return;
    this.#streams.delete(id);
    await this.#refuse(id, statusCancel);
  }

  async #refuse(id: number, status: number): Promise<void> {
    await this.send(controlFrame(frameTypes.rstStream, 0, id, status));
  }
}

function wordAt(bytes: Uint8Array, at: number): number {
  if (bytes.length < at + 4) throw new SpdyError("control frame ends early");
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength).getUint32(at);
}
