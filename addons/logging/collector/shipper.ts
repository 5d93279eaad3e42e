import { backoffMs } from "../../../base/backoff.ts";
import { fromUtf8, utf8 } from "../../../base/bytes.ts";
import type { Transport } from "../../../client/mod.ts";
import { readUpTo } from "../../../platform/async/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import type { DeliveryResult, OutputProtocol } from "../core/outputs.ts";
import * as limits from "../limits.ts";
import type { Entry } from "../types.ts";

export interface Output {
  readonly protocol: OutputProtocol;
  readonly transport: Transport;
}

type Deps = Pick<Platform, "clock" | "timers" | "log">;

interface Batch {
  readonly entries: Entry[];
  readonly whenStored: (() => void)[];
  length: number;
}

/** The bytes that an entry adds to a request beside its text and its origin. */
const entryOverhead = 160;

/** Sends entries in order, one batch at a time, retrying until it is accepted. New entries form the next batch. */
export class Shipper {
  readonly #output: Output;
  readonly #deps: Deps;
  readonly #stopped: AbortSignal;
  readonly #queue: Batch[] = [];
  #loopPromise: Promise<void> | null = null;
  #progress = Promise.withResolvers<void>();

  constructor(output: Output, stopped: AbortSignal, deps: Deps) {
    this.#output = output;
    this.#stopped = stopped;
    this.#deps = deps;
  }

  /**
   * Queues entries and resolves when the queue has room, which may be before they are stored.
   * @param entries must share one origin
   * @param stored called once the output has stored these and all earlier entries
   */
  async ship(entries: readonly Entry[], stored: () => void): Promise<void> {
    const each = entryOverhead + JSON.stringify(entries[0]?.origin.fields ?? {}).length;
    for (const entry of entries) this.#batchWithRoom(each + entry.text.length).entries.push(entry);
    this.#batchWithRoom(0).whenStored.push(stored);
    this.#loopPromise ??= this.#work();
    while (this.#queue.length * limits.batchLengthMax > limits.queueLengthMax) await this.#progress.promise;
  }

  /** Resolves when all entries are stored, or have been abandoned after the stop signal. */
  async idle(): Promise<void> {
    await this.#loopPromise;
  }

  #batchWithRoom(length: number): Batch {
    let batch = this.#queue.at(-1);
    if (batch === undefined || batch.length + length > limits.batchLengthMax) {
      this.#queue.push(batch = { entries: [], whenStored: [], length: 0 });
    }
    batch.length += length;
    return batch;
  }

  async #work(): Promise<void> {
    for (let batch; (batch = this.#queue.shift()) !== undefined;) {
      this.#progress.resolve();
      this.#progress = Promise.withResolvers();
      if (await this.#deliver(batch.entries)) batch.whenStored.forEach((stored) => stored());
    }
    this.#loopPromise = null;
  }

  /** Sends entries with retries. Returns false if the shipper was stopped first. */
  async #deliver(entries: readonly Entry[]): Promise<boolean> {
    const { log, timers } = this.#deps;
    for (let failures = 0; entries.length > 0 && !this.#stopped.aborted; failures++) {
      const { again, refused, reason } = await this.#send(entries)
        .catch((error) => ({ again: entries, refused: 0, reason: String(error) }));
      if (refused > 0) log.error("dropping lines that the output rejected", { atMost: refused, reason });
      if (again.length === 0 && failures > 1) log.info("the output accepts lines again");
      entries = again;
      // Retry immediately the first time, which handles simplified entries and stale connections.
      if (again.length === 0 || failures === 0) continue;
      if (failures === 1) log.warn("failed to send lines, will retry", { reason });
      const pauseMs = backoffMs(limits.sendBackoff, failures - 1);
      await timers.sleep(pauseMs, this.#stopped).catch(() => {});
    }
    return !this.#stopped.aborted;
  }

  async #send(entries: readonly Entry[]): Promise<DeliveryResult> {
    const { protocol, transport } = this.#output;
    const sendAbort = new AbortController();
    const abort = () => sendAbort.abort(new Error("no answer in time"));
    const timer = this.#deps.timers.schedule(limits.sendTimeoutMs, abort);
    this.#stopped.addEventListener("abort", abort);
    try {
      const body = utf8(protocol.body(entries, this.#deps.clock.now()));
      if (body.length > limits.sendBytesMax && entries.length > 1) return await this.#sendHalves(entries);
      const headers = { "content-type": protocol.contentType };
      const response = await transport(protocol.path, { method: "POST", headers, body, signal: sendAbort.signal });
      const answer = await readUpTo(response.body, limits.bulkBytesMax);
      if (response.status === 413) return await this.#sendHalves(entries);
      return protocol.verdict(entries, response.status, answer === null ? "" : fromUtf8(answer));
    } finally {
      timer.cancel();
      this.#stopped.removeEventListener("abort", abort);
    }
  }

  async #sendHalves(entries: readonly Entry[]): Promise<DeliveryResult> {
    if (entries.length === 1) return { again: [], refused: 1, reason: "the line is too large for the output" };
    const half = entries.length >> 1;
    const a = await this.#send(entries.slice(0, half));
    const b = await this.#send(entries.slice(half));
    return { again: [...a.again, ...b.again], refused: a.refused + b.refused, reason: a.reason || b.reason };
  }
}
