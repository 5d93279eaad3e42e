/** Creates OpenTelemetry spans and writes them to files. */
export { createTracer, type Span, type SpanSink, type Tracer } from "./tracer.ts";
export type { AttributeValue, OtlpSpan, SpanKind } from "./otlp.ts";
export { openTraceFile, type TraceFile } from "./trace_file.ts";
