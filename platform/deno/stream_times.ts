import { errorCode, type Http2Connection, type Http2Stream } from "../http2/mod.ts";
import { bufferedBodyTimeoutMs, goAwayMs, idleConnectionMs, requestHeadMs } from "../limits.ts";
import type { Timer } from "../mod.ts";
import type { TimeDeps } from "./request_times.ts";

/**
 * Enforces an HTTP/2 connection's idle timeout, and the timeout for a request body that is buffered before its handler
 * runs. To avoid a timer per stream it checks every {@linkcode requestHeadMs}, so timeouts can be that late.
 */
export class Http2Timeouts {
  readonly #time: TimeDeps;
  readonly #connection: Http2Connection;
  readonly #bufferingSince = new Map<Http2Stream, number>();
  #timer: Timer;
  #idleSince: number;
  /** Whether a request arrived since the last check. */
  #used = false;

  constructor(time: TimeDeps, connection: Http2Connection) {
    this.#time = time;
    this.#connection = connection;
    this.#idleSince = time.clock.monotonic();
    this.#timer = this.#schedule();
  }

  begun(): void {
    this.#used = true;
  }

  /** Marks a stream's body as being read, until the returned function is called. */
  gathering(stream: Http2Stream): () => void {
    this.#bufferingSince.set(stream, this.#time.clock.monotonic());
    return () => void this.#bufferingSince.delete(stream);
  }

  /** Stops the timeouts when the connection closes. */
  release(): void {
    this.#timer.cancel();
  }

  #schedule(): Timer {
    return this.#time.timers.schedule(requestHeadMs, () => this.#check());
  }

  #check(): void {
    const now = this.#time.clock.monotonic();
    for (const [stream, since] of [...this.#bufferingSince]) {
      if (now - since < bufferedBodyTimeoutMs) break; // Entries are ordered oldest first.
      this.#bufferingSince.delete(stream);
      stream.reset(errorCode.cancel);
    }
    if (this.#used || this.#connection.streams > 0) this.#idleSince = now;
    this.#used = false;
    if (now - this.#idleSince < idleConnectionMs) {
      this.#timer = this.#schedule();
      return;
    }
    this.#connection.announceEnd();
    this.#timer = this.#time.timers.schedule(goAwayMs, () => this.#connection.close());
  }
}
