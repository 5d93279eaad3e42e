import {
  decodeReply,
  encodeWrite,
  maxStreamedWrites,
  misdirectedStatus,
  writeStreamPath,
} from "../api/write_stream.ts";
import { toError } from "../base/errors.ts";
import { type FrameConnection, type HttpClient, NetworkError, type Platform, type Timer } from "../platform/mod.ts";
import { fromBatchResponse, toBatchRequest } from "./batching.ts";
import * as limits from "./limits.ts";
import type { Transport } from "./types.ts";

type RequestOptions = Parameters<Transport>[1];

export interface WriteStreamOptions {
  /** The apiserver's base URL. */
  readonly url: string;
  readonly userAgent: string;
  readonly timeoutMs: number;
  /** Called when a write has waited for `limits.watchProbePeriodMs`. */
  readonly onSlow: () => void;
  readonly onClosed: () => void;
}

interface PendingWrite {
  readonly sentAt: number;
  readonly resolve: (response: Response | null) => void;
  readonly reject: (error: Error) => void;
}

/** The client of one write stream (`api/write_stream.ts`), which saves each write its headers, timer and signal. */
export class WriteStream {
  readonly #options: WriteStreamOptions;
  readonly #deps: Pick<Platform, "clock" | "timers">;
  /** The writes without a response, by number and so oldest first. */
  readonly #pending = new Map<number, PendingWrite>();
  #connection: FrameConnection | null = null;
  #sent = 0;
  /** One timer serves all writes. It is not cancelled by a response, because the next write is expected soon. */
  #timer: Timer | null = null;
  /** A Response is costly to construct, and one without a body can be shared. */
  #lastEmptyResponse: Response | undefined;
  #isEnding = false;
  #refusedAt = Infinity;

  constructor(client: HttpClient, options: WriteStreamOptions, deps: Pick<Platform, "clock" | "timers">) {
    this.#options = options;
    this.#deps = deps;
    client.openFrames?.(options.url + writeStreamPath, { "user-agent": options.userAgent }, (connection) => {
      if (this.#isEnding) return connection.close();
      this.#connection = connection;
      connection.onFrame = (frame) => this.#receive(frame);
      connection.onClose = (error) => this.close(error);
    }).catch(() => this.#refusedAt = deps.clock.monotonic());
  }

  /** Whether it is time for a new stream. An apiserver that refused this one may have been upgraded since. */
  get needsReplacement(): boolean {
    return this.#isEnding || this.#deps.clock.monotonic() - this.#refusedAt > limits.writeStreamRetryMs;
  }

  /**
   * Resolves to null if the write was not processed and must be sent as an ordinary request.
   * @throws NetworkError if its outcome is unknown
   */
  send(path: string, init: RequestOptions): Promise<Response | null> {
    return new Promise((resolve, reject) => {
      const isUsable = !this.#isEnding && this.#pending.size < maxStreamedWrites &&
        init.headers["user-agent"] === this.#options.userAgent;
      if (this.#connection === null || !isUsable) return resolve(null);
      this.#connection.send(encodeWrite({ ...toBatchRequest(path, init), ignoresResult: init.ignoresResult === true }));
      this.#pending.set(this.#sent++, { sentAt: this.#deps.clock.monotonic(), resolve, reject });
      if (this.#timer === null) this.#checkDeadlines();
    });
  }

  /** Takes no further writes, and closes once the pending ones have settled. */
  end(): void {
    this.#isEnding = true;
    if (this.#pending.size === 0) this.close();
  }

  close(cause?: Error): void {
    this.#isEnding = true;
    this.#timer?.cancel();
    this.#connection?.close();
    this.#connection = null;
    // The error is a new one, because `cause` might claim that nothing was sent.
    for (const { reject } of this.#pending.values()) reject(new NetworkError("The write stream closed", { cause }));
    this.#pending.clear();
    this.#options.onClosed();
  }

  #receive(frame: Uint8Array): void {
    try {
      const { number, response } = decodeReply(frame);
      if (response === null) {
        this.#isEnding = true;
        for (const each of this.#pending.keys()) if (each >= number) this.#resolve(each, null);
      } else if (typeof response === "number") this.#resolve(number, this.#emptyResponse(response));
      else this.#resolve(number, fromBatchResponse(response));
      if (this.#isEnding) this.end();
    } catch (error) {
      this.close(toError(error));
    }
  }

  #emptyResponse(status: number): Response | null {
    if (status === misdirectedStatus) return null;
    if (this.#lastEmptyResponse?.status !== status) this.#lastEmptyResponse = new Response(null, { status });
    return this.#lastEmptyResponse;
  }

  #resolve(number: number, response: Response | null): void {
    this.#pending.get(number)?.resolve(response);
    this.#pending.delete(number);
  }

  /** Fails the writes that have timed out, and sets the timer for the oldest of the others. */
  #checkDeadlines(): void {
    const { url, timeoutMs, onSlow } = this.#options;
    const slowMs = limits.watchProbePeriodMs;
    this.#timer = null;
    for (const [number, { sentAt, reject }] of this.#pending) {
      const waitedMs = this.#deps.clock.monotonic() - sentAt;
      if (waitedMs >= Math.min(slowMs, timeoutMs)) onSlow();
      if (waitedMs < timeoutMs) {
        const delayMs = Math.ceil(Math.min(slowMs - waitedMs % slowMs, timeoutMs - waitedMs));
        this.#timer = this.#deps.timers.schedule(delayMs, () => this.#checkDeadlines());
        return;
      }
      this.#pending.delete(number);
      reject(new NetworkError(`No answer from ${url} within ${timeoutMs} ms`));
    }
    if (this.#isEnding) this.close();
  }
}
