import { errorMessage } from "../base/errors.ts";
import type { TraceContext } from "../base/trace_context.ts";
import type { CallMetrics } from "./call_metrics.ts";
import type { StoreFront } from "./front.ts";
import { type Codec, methods, type TxnCommand } from "./protocol.ts";
import {
  type KeyValue,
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
  readonly leads: () => boolean;
  /** Yields to the event loop, so that a caller that writes in a loop cannot starve the rest of the process. */
  readonly nextTurn: () => Promise<void>;
}

/** Serves a member's reads, writes and watches to a client in the same process, without serializing them. */
export class DirectAccess {
  readonly leads: () => boolean;
  readonly #deps: DirectAccessDeps;
  /** The calls of one event loop turn resume together, so that writes from several connections share an fsync. */
  #nextTurn: Promise<void> | null = null;

  constructor(deps: DirectAccessDeps) {
    this.#deps = deps;
    this.leads = deps.leads;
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
    const watch = this.#deps.front.watch(request, {
      onCreated: (revision) => sink.onCreated?.(revision),
      onEvents: (events, revision) => deliver(() => sink.onEvents(events.map(detachEvent), revision)),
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

  async #call<T>(
    { code, answers }: { readonly code: number; readonly answers: Codec<T> },
    call: (front: StoreFront) => Promise<T>,
  ): Promise<T> {
    const counters = this.#deps.metrics.byCode.get(code);
    counters?.started();
    try {
      await (this.#nextTurn ??= this.#deps.nextTurn().then(() => void (this.#nextTurn = null)));
      // The codec detaches the pairs at any depth of the response, as `detach` does for one.
      const response = answers.decode(answers.encode(await call(this.#deps.front)), false);
      counters?.handled(null);
      return response;
    } catch (error) {
      counters?.handled(error instanceof StoreError ? error.code : "InvalidArgument");
      throw error;
    }
  }
}

/** Copies a pair out of the member, whose own pairs read their value lazily and lose it in a compaction. */
function detach({ key, value, createRevision, modRevision, version, lease }: KeyValue): KeyValue {
  return { key, value, createRevision, modRevision, version, lease };
}

function detachEvent({ type, kv, prevKv }: StoreEvent): StoreEvent {
  return prevKv === undefined ? { type, kv: detach(kv) } : { type, kv: detach(kv), prevKv: detach(prevKv) };
}
