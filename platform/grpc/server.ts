import { ByteQueue } from "../../base/byte_queue.ts";
import { emptyBytes } from "../../base/bytes.ts";
import type { Field, Http2Stream } from "../http2/mod.ts";
import type { PeerIdentity, Platform, Timer } from "../mod.ts";
import { frameMessage, MessageReader } from "./framing.ts";
import { grpcLimits } from "./limits.ts";
import { encodeGrpcMessage, grpcCode, GrpcError, parseGrpcTimeout } from "./status.ts";

export interface GrpcContext {
  /** The request metadata. For a repeated name, the last value wins. */
  readonly metadata: ReadonlyMap<string, string>;
  readonly peer: PeerIdentity | null;
  /** Aborts when the client cancelled, its deadline passed or its connection was lost. */
  readonly signal: AbortSignal;
}

/** The server side of a streaming call. Set the callbacks synchronously in `open`. */
export interface GrpcStream extends GrpcContext {
  /** Called for each request message. The handler may keep the bytes. */
  onMessage: (message: Uint8Array) => void;
  /** Called when the client half-closes the call. */
  onEnd: () => void;
  /** Called when the send queue becomes empty. */
  onDrained: () => void;
  /** Holds back further messages and the half-close. The client can send only until its flow control window is full. */
  pause(): void;
  resume(): void;
  send(message: Uint8Array): void;
  end(error?: GrpcError): void;
  /** The response bytes waiting for the client's flow control window. The handler must limit them. */
  readonly bufferedBytes: number;
}

export type GrpcMethod =
  | { readonly kind: "unary"; readonly handle: (request: Uint8Array, context: GrpcContext) => Promise<Uint8Array> }
  | { readonly kind: "stream"; readonly open: (call: GrpcStream) => void };

/** The methods by their path, `/package.Service/Method`. */
export type GrpcMethods = ReadonlyMap<string, GrpcMethod>;

export type GrpcDeps = Pick<Platform, "timers" | "log">;

export type StreamHandler = (
  stream: Http2Stream,
  fields: readonly Field[],
  ended: boolean,
  peer: PeerIdentity | null,
) => void;

/** Returns an HTTP/2 stream handler that serves `methods` over gRPC. */
export function grpcHandler(methods: GrpcMethods, deps: GrpcDeps): StreamHandler {
  const services = new Set([...methods.keys()].map(serviceOf));
  return (stream, fields, ended, peer) => {
    const metadata = new Map(fields);
    const type = metadata.get("content-type") ?? "";
    if (metadata.get(":method") !== "POST" || !/^application\/grpc(\+proto)?(;|$)/.test(type)) {
      stream.sendHeaders([[":status", "415"]], true);
      return;
    }
    const path = metadata.get(":path") ?? "";
    const method = methods.get(path);
    const call = new ServerCall({ stream, metadata, peer, deps });
    if (method === undefined) return call.end(unknownMethod(path, services));
    call.run(method, ended);
  };
}

function serviceOf(path: string): string {
  return path.slice(1, path.lastIndexOf("/"));
}

/** Returns an Unimplemented error with grpc-go's exact wording, which clients match on. */
function unknownMethod(path: string, services: ReadonlySet<string>): GrpcError {
  const service = serviceOf(path);
  const text = services.has(service)
    ? `unknown method ${path.slice(path.lastIndexOf("/") + 1)} for service ${service}`
    : `unknown service ${service}`;
  return new GrpcError(grpcCode.unimplemented, text);
}

class ServerCall implements GrpcStream {
  readonly metadata: ReadonlyMap<string, string>;
  readonly peer: PeerIdentity | null;
  onMessage: (message: Uint8Array) => void = () => {};
  onEnd: () => void = () => {};
  onDrained: () => void = () => {};
  readonly #stream: Http2Stream;
  readonly #deps: GrpcDeps;
  readonly #reader = new MessageReader(grpcLimits.requestBytesMax);
  readonly #abort = new AbortController();
  #deadline: Timer | null = null;
  #headersSent = false;
  #finished = false;
  /** Set for a unary call, whose request counts against flow control until the response is sent. */
  #unary: Extract<GrpcMethod, { kind: "unary" }> | null = null;
  #request: Uint8Array | null = null;
  /** The bytes that arrived while the call was paused. They count against flow control. */
  #unread: ByteQueue | null = null;
  #isPaused = false;
  #isDelivering = false;
  /** Whether the client has half-closed the call, and the handler has not been told yet. */
  #hasUnreadEnd = false;

  constructor(
    parts: { stream: Http2Stream; metadata: Map<string, string>; peer: PeerIdentity | null; deps: GrpcDeps },
  ) {
    this.#stream = parts.stream;
    this.metadata = parts.metadata;
    this.peer = parts.peer;
    this.#deps = parts.deps;
    parts.stream.onReset = () => this.#finish();
    parts.stream.onDrained = () => this.onDrained();
    parts.stream.onData = (bytes, ended) => this.#onData(bytes, ended);
    parts.stream.onHeaders = () => this.#onData(emptyBytes, true);
    const timeoutMs = parseGrpcTimeout(parts.metadata.get("grpc-timeout"));
    if (timeoutMs === undefined) return;
    this.#deadline = parts.deps.timers.schedule(timeoutMs, () => {
      this.end(new GrpcError(grpcCode.deadlineExceeded, "context deadline exceeded"));
    });
  }

  get signal(): AbortSignal {
    return this.#abort.signal;
  }

  get bufferedBytes(): number {
    return this.#stream.bufferedBytes;
  }

  run(method: GrpcMethod, ended: boolean): void {
    if (method.kind === "unary") this.#unary = method;
    else this.#guard(() => method.open(this));
    if (ended) this.#onData(emptyBytes, true);
  }

  pause(): void {
    this.#isPaused = true;
  }

  resume(): void {
    this.#isPaused = false;
    if (!this.#isDelivering) this.#onData(emptyBytes, false);
  }

  send(message: Uint8Array): void {
    if (this.#finished) return;
    this.#sendHeaders();
    this.#stream.sendData(frameMessage(message));
  }

  end(error?: GrpcError): void {
    if (this.#finished) return;
    const status: Field[] = [["grpc-status", String(error?.code ?? grpcCode.ok)]];
    if (error !== undefined) status.push(["grpc-message", encodeGrpcMessage(error.message)]);
    if (this.#headersSent) this.#stream.sendTrailers(status);
    else this.#stream.sendHeaders([...responseHeaders, ...status], true);
    this.#finish();
  }

  #onData(bytes: Uint8Array, ended: boolean): void {
    if (this.#finished) return;
    this.#hasUnreadEnd ||= ended;
    this.#guard(() => {
      const unread = this.#unread;
      unread?.push(bytes);
      const count = this.#deliver(unread?.bytes ?? bytes);
      if (unread !== null) unread.drop(count);
      else if (count < bytes.length) (this.#unread = new ByteQueue()).push(bytes.subarray(count));
      if (unread?.length === 0) this.#unread = null;
      if (this.#unary === null) this.#stream.taken(count);
      if (!this.#hasUnreadEnd || this.#isPaused) return;
      this.#hasUnreadEnd = false;
      this.#onRequestEnd();
    });
  }

  /** Passes on the messages in `bytes` until the call is paused, and returns how many bytes that took. */
  #deliver(bytes: Uint8Array): number {
    this.#isDelivering = true;
    const count = this.#reader.push(bytes, (message) => {
      if (this.#unary === null) return this.onMessage(message);
      if (this.#request !== null) throw new GrpcError(grpcCode.internal, "a unary call takes one message");
      this.#request = message;
    }, () => this.#isPaused || this.#finished);
    this.#isDelivering = false;
    return count;
  }

  #onRequestEnd(): void {
    if (this.#finished) return;
    this.#guard(() => {
      if (!this.#reader.idle) throw new GrpcError(grpcCode.internal, "unexpected EOF");
      if (this.#unary === null) return this.onEnd();
      if (this.#request === null) throw new GrpcError(grpcCode.internal, "a unary call takes one message");
      const request = this.#request;
      this.#request = null;
      this.#unary.handle(request, this).then(
        (answer) => {
          this.send(answer);
          this.end();
        },
        (error) => this.#fail(error),
      );
    });
  }

  #guard(body: () => void): void {
    try {
      body();
    } catch (error) {
      this.#fail(error);
    }
  }

  #fail(error: unknown): void {
    if (error instanceof GrpcError) return this.end(error);
    this.#deps.log.error("a gRPC call failed", { path: this.metadata.get(":path"), error });
    this.end(new GrpcError(grpcCode.internal, "internal error"));
  }

  #sendHeaders(): void {
    if (this.#headersSent) return;
    this.#headersSent = true;
    this.#stream.sendHeaders(responseHeaders);
  }

  #finish(): void {
    if (this.#finished) return;
    this.#finished = true;
    this.#deadline?.cancel();
    this.#abort.abort(abortReason);
  }
}

const responseHeaders: readonly Field[] = [[":status", "200"], ["content-type", "application/grpc"]];
/** Shared by all calls, because capturing a stack trace per call would cost more than the call. */
const abortReason = new GrpcError(grpcCode.cancelled, "the call is over");
