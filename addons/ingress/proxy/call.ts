import type { ByteConnection } from "../../../platform/mod.ts";
import { type HeaderField, HttpError, type RequestHead, type ResponseHead } from "../core/message.ts";
import { clientIdleMs } from "../limits.ts";
import type { Watchdog } from "./watchdog.ts";

export interface BodyStream {
  /** Returns the next non-empty chunk, which the caller owns, or null at the end. Rejects if the body is truncated. */
  read(): Promise<Uint8Array | null>;
  /** The trailers, available once the body has been read. */
  readonly trailers: readonly HeaderField[];
}

/** A byte array if the whole body arrived with the head. Only such a body is sent again after a lost connection. */
export type Body = Uint8Array | BodyStream;

export interface ProxyResponse {
  readonly head: ResponseHead;
  readonly body: Body;
  /** The upgraded connection, after a 101 response. */
  readonly tunnel?: ByteConnection;
}

export interface ServerContext {
  /** Handles a request. Never rejects because of a client's or a backend's behaviour. */
  handle(head: RequestHead, body: Body, call: RequestLifetime): Promise<ProxyResponse>;
  readonly watchdog: Watchdog;
  /** Returns true if the connection should be closed after the current requests. */
  isEnding(): boolean;
}

export class NoResponseError extends Error {
  override readonly name = "UnansweredError";
  /** `unreached`: connecting failed. `refused`: the backend did not process the request. `lost`: it may have. */
  readonly kind: "unreached" | "refused" | "lost";
  constructor(kind: NoResponseError["kind"], message: string) {
    super(message);
    this.kind = kind;
  }
}

/** 499 is nginx's well-known status for a client that closed the connection. */
export const clientClosedError = new HttpError(499, "the client has gone");

/** Tracks the lifetime of one request. Resources are released through `onEnd`, on success or failure. */
export class RequestLifetime {
  deadline = Infinity;
  silenceMs = clientIdleMs;
  isOver = false;
  failure: HttpError | undefined;
  readonly #watchdog: Watchdog;
  readonly #listeners: (() => void)[] = [];

  constructor(watchdog: Watchdog) {
    this.#watchdog = watchdog;
    watchdog.watched.add(this);
    this.touch();
  }

  /** Resets the idle deadline. Called whenever data is transferred. */
  touch(): void {
    this.deadline = this.#watchdog.now + this.silenceMs;
  }

  onEnd(listener: () => void): void {
    if (this.isOver) listener();
    else this.#listeners.push(listener);
  }

  /** Ends the request. Later calls have no effect. */
  end(failure?: HttpError): void {
    if (this.isOver) return;
    this.isOver = true;
    this.failure = failure;
    this.#watchdog.watched.delete(this);
    for (const listener of this.#listeners) listener();
  }

  expire(): void {
    this.end(new HttpError(504, "the backend did not answer in time"));
  }
}
