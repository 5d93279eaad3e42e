import type { ByteConnection } from "../../../platform/mod.ts";
import { type Field, HttpError, type RequestHead, type ResponseHead } from "../core/message.ts";
import { clientIdleMs } from "../limits.ts";
import type { Watchdog } from "./watchdog.ts";

export interface BodyStream {
  /** The next piece, which is never empty and the caller's to keep; null at the end. Rejects when it breaks off. */
  read(): Promise<Uint8Array | null>;
  /** Known at the end. */
  readonly trailers: readonly Field[];
}

/** Bytes when all of it came with its head: only such a body can be sent twice. */
export type Body = Uint8Array | BodyStream;

export interface ProxyResponse {
  readonly head: ResponseHead;
  readonly body: Body;
  /** After a 101. */
  readonly tunnel?: ByteConnection;
}

/** The handler and the settings that serve a client's connection. */
export interface Serving {
  /** Never rejects for anything that a client or a backend does. */
  handle(head: RequestHead, body: Body, call: Call): Promise<ProxyResponse>;
  readonly watchdog: Watchdog;
  /** Clients are to take their next requests elsewhere. */
  isEnding(): boolean;
}

/** The backend has sent nothing in answer. */
export class NoResponseError extends Error {
  override readonly name = "UnansweredError";
  /** `unreached`: there was no connection. `refused`: it says that it has not looked. `lost`: it may have acted. */
  readonly kind: "unreached" | "refused" | "lost";
  constructor(kind: NoResponseError["kind"], message: string) {
    super(message);
    this.kind = kind;
  }
}

/** 499 is what nginx has taught people to look for. */
export const clientGone = new HttpError(499, "the client has gone");

/** The life of one request. Whoever holds something for it lets go when it ends, in order or not. */
export class Call {
  deadline = Infinity;
  silenceMs = clientIdleMs;
  isOver = false;
  /** Why it ended early. */
  failure: HttpError | undefined;
  readonly #watchdog: Watchdog;
  readonly #listeners: (() => void)[] = [];

  constructor(watchdog: Watchdog) {
    this.#watchdog = watchdog;
    watchdog.watched.add(this);
    this.touch();
  }

  /** Bytes have moved. */
  touch(): void {
    this.deadline = this.#watchdog.now + this.silenceMs;
  }

  onEnd(listener: () => void): void {
    if (this.isOver) listener();
    else this.#listeners.push(listener);
  }

  /** The first time counts. */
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
