import { errorMessage } from "../base/errors.ts";
import type { TraceContext } from "../base/trace_context.ts";
import type { CallMetrics } from "./call_metrics.ts";
import type { StoreFront } from "./front.ts";
import { storeLimits } from "./limits.ts";
import { methods, type TxnCommand } from "./protocol.ts";
import {
  type RangeRequest,
  type RangeResponse,
  StoreError,
  type StoreEvent,
  type TxnResponse,
  type Watch,
  type WatchRequest,
  type WatchSink,
} from "./types.ts";

export interface DirectAccessDeps {
  readonly front: StoreFront;
  readonly metrics: CallMetrics;
  /**
   * Yields to the event loop, so that a caller that writes in a loop cannot starve the rest of the process. The callers
   * of one turn must resume together, so that their writes share an fsync.
   */
  readonly nextTurn: () => Promise<void>;
}

/**
 * Serves a member's reads, writes and watches to a client in the same process, without serializing them. The client
 * must not modify keys and values, which it may share with the member.
 */
export class DirectAccess {
  readonly #deps: DirectAccessDeps;

  constructor(deps: DirectAccessDeps) {
    this.#deps = deps;
  }

  get isLeading(): boolean {
    return this.#deps.front.isLeading;
  }

  range(request: RangeRequest): Promise<RangeResponse> {
    return this.#call(methods.range, (front) => front.range(request));
  }

  txn({ request, encoded }: TxnCommand, trace: TraceContext | undefined): Promise<TxnResponse> {
    return this.#call(methods.txn, (front) => front.txnEncoded(request, encoded, trace));
  }

  /** The sink runs while the member applies an entry, so an exception in it ends the watch instead of the member. */
  watch(request: WatchRequest, sink: WatchSink): Watch {
    const counters = this.#deps.metrics.watch;
    let isOpen = true;
    function finish(code: StoreError["code"] | "Canceled" | null): void {
      if (isOpen) counters.handled(code);
      isOpen = false;
    }
    function onClose(error: StoreError | null): void {
      finish(error?.code ?? null);
      sink.onClose(error);
    }
    function deliver(notify: () => void): void {
      try {
        notify();
      } catch (cause) {
        watch.cancel();
        onClose(new StoreError("Unavailable", `The watcher failed: ${errorMessage(cause)}`, { cause }));
      }
    }
    counters.started();
    const budget = new DeliveryBudget(this.#deps.nextTurn);
    const watch = this.#deps.front.watch(request, {
      onCreated: (revision) => sink.onCreated?.(revision),
      onEvents(events, revision) {
        budget.spend(events);
        deliver(() => sink.onEvents(events, revision));
      },
      congested: () => budget.isSpent,
      onProgress: (revision) => deliver(() => sink.onProgress?.(revision)),
      onClose,
    });
    return {
      cancel() {
        finish("Canceled");
        watch.cancel();
      },
      requestProgress: () => watch.requestProgress(),
    };
  }

  async #call<T>({ code }: { readonly code: number }, call: (front: StoreFront) => Promise<T>): Promise<T> {
    const counters = this.#deps.metrics.byCode.get(code);
    counters?.started();
    try {
      await this.#deps.nextTurn();
      const response = await call(this.#deps.front);
      counters?.handled(null);
      return response;
    } catch (error) {
      counters?.handled(error instanceof StoreError ? error.code : "InvalidArgument");
      throw error;
    }
  }
}

/** Limits what a watch gets in one event loop turn, as a socket's buffer does, so that its reader can keep up. */
class DeliveryBudget {
  readonly #nextTurn: () => Promise<void>;
  #bytes = 0;
  #isRenewing = false;

  constructor(nextTurn: () => Promise<void>) {
    this.#nextTurn = nextTurn;
  }

  get isSpent(): boolean {
    return this.#bytes > storeLimits.connectionCongestedBytes;
  }

  /** The budget is renewed once half is spent, so that a trickle of events rarely schedules a turn and never waits. */
  spend(events: readonly StoreEvent[]): void {
    for (const { kv, prevKv } of events) this.#bytes += kv.key.length + kv.value.length + (prevKv?.value.length ?? 0);
    if (this.#isRenewing || this.#bytes < storeLimits.connectionCongestedBytes / 2) return;
    this.#isRenewing = true;
    void this.#nextTurn().then(() => {
      this.#bytes = 0;
      this.#isRenewing = false;
    });
  }
}
