/** The trace that a request belongs to, and the span that is the parent of the next one. */
export interface TraceContext {
  /** 32 lower-case hexadecimal digits, not all zero. */
  readonly traceId: string;
  /** 16 lower-case hexadecimal digits, not all zero. */
  readonly spanId: string;
  /** Whether the caller records its spans, and so the callee should too. */
  readonly sampled: boolean;
}

/** The length of the result of {@linkcode encodeTraceContext}. */
const traceContextBytes = 24;

const sampledFlag = 1;
const pattern = /^([0-9a-f]{2})-([0-9a-f]{32})-([0-9a-f]{16})-([0-9a-f]{2})(-.*)?$/;

/**
 * Parses a `traceparent` header. Returns null if it is malformed, which receivers treat as absent. Extra fields after
 * the flags are allowed in future versions, but not in version 00.
 * @see W3C Trace Context, https://www.w3.org/TR/trace-context/#traceparent-header
 */
export function parseTraceparent(header: string): TraceContext | null {
  const [, version, traceId = "", spanId = "", flags = "", more] = pattern.exec(header) ?? [];
  if (version === undefined || version === "ff" || (version === "00" && more !== undefined)) return null;
  if (isZero(traceId) || isZero(spanId)) return null;
  return { traceId, spanId, sampled: (Number.parseInt(flags, 16) & sampledFlag) !== 0 };
}

/** Formats a `traceparent` header of version 00. */
export function formatTraceparent({ traceId, spanId, sampled }: TraceContext): string {
  return `00-${traceId}-${spanId}-${sampled ? "01" : "00"}`;
}

/** Encodes the trace ID and span ID as bytes. There is no flag, so use it only for sampled contexts. */
export function encodeTraceContext({ traceId, spanId }: TraceContext): Uint8Array {
  return Uint8Array.fromHex(traceId + spanId);
}

/** Decodes the output of {@linkcode encodeTraceContext}. Returns null for a wrong length or an all-zero ID. */
export function decodeTraceContext(bytes: Uint8Array): TraceContext | null {
  if (bytes.length !== traceContextBytes) return null;
  const digits = bytes.toHex();
  const context = { traceId: digits.slice(0, 32), spanId: digits.slice(32), sampled: true };
  return isZero(context.traceId) || isZero(context.spanId) ? null : context;
}

function isZero(digits: string): boolean {
  return /^0*$/.test(digits);
}
