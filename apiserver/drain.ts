import { tooManyRequests } from "../api/status.ts";
import type { Timers } from "../platform/mod.ts";
import { limits } from "./limits.ts";
import { respondError } from "./respond.ts";

/** Counts in-flight requests for graceful shutdown. A request is counted until its response starts. */
export class InFlightRequestTracker {
  #readsInFlight = 0;
  #writesInFlight = 0;
  #draining = false;
  #onEmpty: (() => void) | null = null;

  get reading(): number {
    return this.#readsInFlight;
  }

  get writing(): number {
    return this.#writesInFlight;
  }

  /** Runs `handle`. While draining, responds with 429 unless `exempt`, so that clients try another server. */
  run(readOnly: boolean, exempt: boolean, handle: () => Promise<Response>): Promise<Response> {
    if (this.#draining && !exempt) return Promise.resolve(shuttingDown());
    if (readOnly) this.#readsInFlight++;
    else this.#writesInFlight++;
    const onEnded = () => {
      if (readOnly) this.#readsInFlight--;
      else this.#writesInFlight--;
      if (this.#readsInFlight + this.#writesInFlight === 0) this.#onEmpty?.();
    };
    const response = handle();
    response.then(onEnded, onEnded);
    return response;
  }

  /** Rejects new requests, and resolves when none is in flight or after {@linkcode limits.drainMs}. */
  drain(timers: Timers): Promise<void> {
    this.#draining = true;
    if (this.#readsInFlight + this.#writesInFlight === 0) return Promise.resolve();
    return new Promise((resolve) => {
      const timer = timers.schedule(limits.drainMs, resolve);
      this.#onEmpty = () => {
        timer.cancel();
        resolve();
      };
    });
  }
}

function shuttingDown(): Response {
  const response = respondError(
    tooManyRequests("The apiserver is shutting down, please try again later.", limits.retryAfterSeconds),
  );
  response.headers.set("connection", "close");
  return response;
}
