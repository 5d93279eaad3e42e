import { concatBytes, utf8 } from "../../../base/bytes.ts";
import type { Prng } from "../../../base/prng.ts";
import type { Timers } from "../../../platform/mod.ts";

/** A cut response ends in a line that is no JSON. A reset would discard the bytes before it, or be lost in a partition. */
const cutMark = utf8("#\n");

/**
 * Makes single watches slow, or breaks them in the middle of a chunk. It reads the response at the apiserver, because
 * the buffers of a connection would hide a slow reader from it.
 */
export class WatchFaults {
  /** The shares of chunks that are held for up to `stallMsMax`, and that are cut. */
  stallRate = 0;
  stallMsMax = 0;
  cutRate = 0;
  readonly #random: Prng;
  readonly #now: () => number;
  #hold = { fromMs: 0, untilMs: 0 };

  constructor(random: Prng, now: () => number) {
    this.#random = random;
    this.#now = now;
  }

  /** Makes the watches that are open now hang for a while. Those that are opened later work. */
  holdOpenWatches(durationMs: number): void {
    this.#hold = { fromMs: this.#now(), untilMs: this.#now() + durationMs };
  }

  apply(request: Request, response: Response, timers: Timers): Response {
    if (!request.url.includes("watch=") || !response.ok || response.body === null) return response;
    const reader = response.body.getReader();
    const random = this.#random;
    const openedAtMs = this.#now();
    let isCancelled = false;
    const body = new ReadableStream<Uint8Array>({
      pull: async (sink) => {
        const { done, value } = await reader.read();
        if (random.next() < this.stallRate) await timers.sleep(random.next() * this.stallMsMax);
        const heldMs = openedAtMs <= this.#hold.fromMs ? this.#hold.untilMs - this.#now() : 0;
        if (heldMs > 0) await timers.sleep(heldMs);
        if (isCancelled) return;
        if (done) return sink.close();
        if (random.next() >= this.cutRate) return sink.enqueue(value);
        sink.enqueue(concatBytes([value.subarray(0, random.int(value.length)), cutMark]));
        sink.close();
        await reader.cancel();
      },
      cancel() {
        isCancelled = true;
        return reader.cancel();
      },
    }, { highWaterMark: 0 });
    return new Response(body, response);
  }
}
