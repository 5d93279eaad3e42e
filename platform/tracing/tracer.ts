import type { TraceContext } from "../../base/trace_context.ts";
import type { Clock, Random } from "../mod.ts";
import { type AttributeValue, otlpAttribute, otlpKinds, type OtlpSpan, type SpanKind, toUnixNanos } from "./otlp.ts";

export interface Span {
  readonly context: TraceContext;
  child(name: string, kind: SpanKind): Span;
  set(key: string, value: AttributeValue): void;
  fail(message: string): void;
  /** Ends the span. Later calls and changes are ignored. */
  end(): void;
}

/** Creates spans. Every span is exported, so sampling is the caller's decision. */
export interface Tracer {
  /** `origin.parent` may be in another process. `origin.link` is a related span. */
  start(
    name: string,
    kind: SpanKind,
    origin?: { readonly parent?: TraceContext | undefined; readonly link?: TraceContext | undefined },
  ): Span;
}

/** Receives finished spans. It never blocks. */
export interface SpanSink {
  take(span: OtlpSpan): void;
}

export function createTracer(
  { clock, random, sink }: { readonly clock: Clock; readonly random: Random; readonly sink: SpanSink },
): Tracer {
  const now = highResolutionClock(clock);
  function begin(name: string, kind: SpanKind, traceId: string, parentId: string | null, link?: TraceContext): Span {
    const context: TraceContext = { traceId, spanId: id(random, 8), sampled: true };
    const startedAt = now();
    const attributes = new Map<string, AttributeValue>();
    let failure: string | null = null;
    let ended = false;
    return {
      context,
      child: (childName, childKind) => begin(childName, childKind, traceId, context.spanId),
      set: (key, value) => void attributes.set(key, value),
      fail: (message) => void (failure = message),
      end() {
        if (ended) return;
        ended = true;
        sink.take({
          traceId,
          spanId: context.spanId,
          ...(parentId === null ? {} : { parentSpanId: parentId }),
          name,
          kind: otlpKinds[kind],
          startTimeUnixNano: toUnixNanos(startedAt),
          endTimeUnixNano: toUnixNanos(Math.max(startedAt, now())),
          attributes: Array.from(attributes, ([key, value]) => otlpAttribute(key, value)),
          ...(link === undefined ? {} : { links: [{ traceId: link.traceId, spanId: link.spanId }] }),
          status: failure === null ? {} : { code: 2, message: failure },
        });
      },
    };
  }
  return {
    start: (name, kind, { parent, link } = {}) =>
      begin(name, kind, parent?.traceId ?? id(random, 16), parent?.spanId ?? null, link),
  };
}

/** Generates a random ID. One of only zeros would be invalid. */
function id(random: Random, length: number): string {
  const bytes = random.bytes(length);
  if (bytes.every((byte) => byte === 0)) bytes[length - 1] = 1;
  return bytes.toHex();
}

/** A drop of more than this in the offset between the two clocks means that the wall clock was stepped. */
const stepMs = 20;

/**
 * Returns a clock of epoch milliseconds with fractions, which short spans need. The wall clock is truncated to whole
 * milliseconds, so the largest offset from the monotonic clock seen so far is the most accurate.
 */
function highResolutionClock(clock: Clock): () => number {
  let offset = clock.now() - clock.monotonic();
  return () => {
    // Read in this order, so that a pause in between can only underestimate the offset.
    const wall = clock.now();
    const monotonic = clock.monotonic();
    const seen = wall - monotonic;
    if (seen > offset || seen < offset - stepMs) offset = seen;
    return monotonic + offset;
  };
}
