import { errorMessage } from "../../base/errors.ts";
import { raceTimeout } from "../async/mod.ts";
import { errorCode, type Field, type Http2Connection, type Http2Stream } from "../http2/mod.ts";
import { type Address, NetworkError, type Timer, type Timers, type TlsIdentity } from "../mod.ts";
import { frameMessage, MessageReader } from "./framing.ts";
import { grpcLimits } from "./limits.ts";
import { decodeGrpcMessage, grpcCode, GrpcError } from "./status.ts";

/** Opens an HTTP/2 connection. @throws NetworkError */
export type DialHttp2 = (
  address: Address,
  options: {
    readonly tls?: Partial<TlsIdentity>;
    readonly onClose?: (error: Error | null) => void;
    /** The local address of a connection without TLS. By default the kernel chooses. */
    readonly from?: string | undefined;
  },
) => Promise<Http2Connection>;

export interface GrpcClientOptions {
  readonly address: Address;
  readonly tls?: Partial<TlsIdentity>;
  readonly metadata?: readonly Field[];
  /** Called when the connection is lost. The next RPC reconnects. */
  readonly onLost?: () => void;
}

/** The callbacks for the responses of a streaming call. They run synchronously, in order. */
export interface GrpcResponseHandlers {
  onMessage(message: Uint8Array): void;
  /** The final callback. `error` is null if the status is OK. */
  onEnd(error: GrpcError | null): void;
}

export interface GrpcClientCall {
  send(message: Uint8Array): void;
  /** Half-closes the call: no more messages will be sent. */
  end(): void;
  /** Cancels the call without invoking `onEnd`. */
  cancel(): void;
}

/** A gRPC client for one server. It connects lazily, and reconnects on the next call after a lost connection. */
export class GrpcClient {
  readonly #options: GrpcClientOptions;
  readonly #dial: DialHttp2;
  readonly #timers: Timers;
  #connection: Promise<Http2Connection> | null = null;
  #closed = false;

  constructor(options: GrpcClientOptions, deps: { dial: DialHttp2; timers: Timers }) {
    this.#options = options;
    this.#dial = deps.dial;
    this.#timers = deps.timers;
  }

  /** @throws GrpcError, with `notSent` set if the server did not process the request */
  async unary(path: string, request: Uint8Array, timeoutMs: number): Promise<Uint8Array> {
    const connection = await this.#connect(timeoutMs);
    return await new Promise((resolve, reject) => {
      let answer: Uint8Array | null = null;
      const call = new ClientCall(connection, this.#headers(path, timeoutMs), {
        onMessage: (message) => void (answer = message),
        onEnd(error) {
          timer.cancel();
          if (error !== null) reject(error);
          else if (answer === null) reject(new GrpcError(grpcCode.internal, "the response message is missing"));
          else resolve(answer);
        },
      });
      const timer: Timer = this.#timers.schedule(timeoutMs, () => {
        call.cancel();
        reject(new GrpcError(grpcCode.deadlineExceeded, `no answer within ${timeoutMs} ms`));
      });
      call.send(request);
      call.end();
    });
  }

  /** Starts a streaming call without a deadline. @throws GrpcError if it cannot be started */
  async stream(path: string, answers: GrpcResponseHandlers, connectTimeoutMs: number): Promise<GrpcClientCall> {
    return new ClientCall(await this.#connect(connectTimeoutMs), this.#headers(path, null), answers);
  }

  close(): void {
    this.#closed = true;
    this.#connection?.then((connection) => connection.close(), () => {});
  }

  #headers(path: string, timeoutMs: number | null): Field[] {
    const { address, tls, metadata = [] } = this.#options;
    return [
      [":method", "POST"],
      [":scheme", tls === undefined ? "http" : "https"],
      [":path", path],
      // grpc-go servers reject a socket path as the authority.
      [":authority", address.startsWith("unix:") ? "localhost" : address.replace(/^tcp:/, "")],
      ["te", "trailers"],
      ["content-type", "application/grpc"],
      ...(timeoutMs === null ? [] : [["grpc-timeout", `${Math.min(99_999_999, Math.ceil(timeoutMs))}m`] as const]),
      ...metadata,
    ];
  }

  async #connect(timeoutMs: number): Promise<Http2Connection> {
    if (this.#closed) throw new GrpcError(grpcCode.cancelled, "the client is closed", { notSent: true });
    const known = await this.#connection?.catch(() => null) ?? null;
    if (known !== null && known.canOpen) return known;
    if (known !== null && !known.closed && known.streams > 0 && !known.goingAway) {
      throw new GrpcError(grpcCode.resourceExhausted, "the connection carries no more streams", { notSent: true });
    }
    const dialled = this.#dial(this.#options.address, {
      ...(this.#options.tls === undefined ? {} : { tls: this.#options.tls }),
      onClose: () => {
        if (this.#connection === dialled) this.#connection = null;
        this.#options.onLost?.();
      },
    });
    this.#connection = dialled;
    try {
      return await raceTimeout(this.#timers, timeoutMs, dialled, () => {
        throw new NetworkError(`no connection in ${timeoutMs} ms`);
      });
    } catch (error) {
      if (this.#connection === dialled) this.#connection = null;
      dialled.then((late) => late.close(), () => {});
      throw new GrpcError(grpcCode.unavailable, errorMessage(error), { cause: error, notSent: true });
    }
  }
}

class ClientCall implements GrpcClientCall {
  readonly #stream: Http2Stream;
  readonly #handlers: GrpcResponseHandlers;
  readonly #reader = new MessageReader(grpcLimits.responseBytesMax);
  #status = "";
  #ended = false;
  #finished = false;

  constructor(connection: Http2Connection, headers: readonly Field[], answers: GrpcResponseHandlers) {
    this.#handlers = answers;
    this.#stream = connection.open(headers, false);
    this.#stream.onHeaders = (fields, ended) => this.#onHeaders(fields, ended);
    this.#stream.onData = (bytes, ended) => this.#onData(bytes, ended);
    this.#stream.onReset = (code, reason) => {
      const notSent = code === errorCode.refusedStream;
      // A lost connection also resets streams with `cancel`, so report it as Unavailable.
      const status = code === errorCode.cancel ? grpcCode.unavailable : codeOfReset(code);
      this.#finish(new GrpcError(status, reason, { notSent }));
    };
  }

  send(message: Uint8Array): void {
    if (!this.#finished) this.#stream.sendData(frameMessage(message));
  }

  end(): void {
    if (this.#finished || this.#ended) return;
    this.#ended = true;
    this.#stream.sendData(new Uint8Array(0), true);
  }

  cancel(): void {
    if (this.#finished) return;
    this.#finished = true;
    this.#stream.reset(errorCode.cancel);
  }

  #onHeaders(fields: readonly Field[], ended: boolean): void {
    const map = new Map(fields);
    const httpStatus = map.get(":status");
    if (httpStatus !== undefined && httpStatus !== "200") {
      return this.#finish(new GrpcError(grpcCode.unavailable, `the server answered with HTTP status ${httpStatus}`));
    }
    this.#status = map.get("grpc-status") ?? "";
    if (!ended) return;
    if (!/^[0-9]{1,4}$/.test(this.#status)) {
      return this.#finish(new GrpcError(grpcCode.internal, "the response ended without a status"));
    }
    const code = Number(this.#status);
    if (code === grpcCode.ok) return this.#finish(null);
    this.#finish(new GrpcError(code, decodeGrpcMessage(map.get("grpc-message") ?? "")));
  }

  #onData(bytes: Uint8Array, ended: boolean): void {
    try {
      this.#reader.push(bytes, (message) => this.#finished || this.#handlers.onMessage(message));
    } catch (error) {
      if (!(error instanceof GrpcError)) throw error;
      return this.#finish(error);
    }
    this.#stream.taken(bytes.length);
    if (ended) this.#finish(new GrpcError(grpcCode.internal, "the response ended without a status"));
  }

  #finish(error: GrpcError | null): void {
    if (this.#finished) return;
    this.#finished = true;
    if (!this.#stream.localEnded || error !== null) this.#stream.reset(errorCode.cancel);
    this.#handlers.onEnd(error);
  }
}

/** Maps an HTTP/2 RST_STREAM error code to a gRPC status code, as the gRPC protocol specifies. */
function codeOfReset(code: number): number {
  switch (code) {
    case errorCode.refusedStream:
      return grpcCode.unavailable;
    case errorCode.cancel:
      return grpcCode.cancelled;
    case errorCode.enhanceYourCalm:
      return grpcCode.resourceExhausted;
    case errorCode.inadequateSecurity:
      return grpcCode.permissionDenied;
    default:
      return grpcCode.internal;
  }
}
