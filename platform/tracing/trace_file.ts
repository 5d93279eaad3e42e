import { utf8 } from "../../base/bytes.ts";
import { maxTraceBatchSpans, maxTraceFileBytes, maxWaitingSpans } from "../limits.ts";
import type { Platform } from "../mod.ts";
import { RotatingFile } from "../rotating_file.ts";
import { otlpLine, type OtlpSpan } from "./otlp.ts";
import type { SpanSink } from "./tracer.ts";

/** A span file with one batch per line, as the OpenTelemetry collector's `otlpjsonfile` receiver expects. */
export interface TraceFile extends SpanSink {
  close(): Promise<void>;
}

/**
 * Returns a sink that creates the file on the first span. Spans that arrive during a write are batched, or dropped and
 * counted if the queue is full. A file that grows too large is rotated to `path.1`.
 * @param service the name of the process that produces the spans
 */
export function openTraceFile(
  path: string,
  service: string,
  { disk, log, metrics }: Pick<Platform, "disk" | "log" | "metrics">,
): TraceFile {
  const written = metrics.counter("sauropod_trace_spans_total", "Spans that were written.");
  const lost = metrics.counter("sauropod_trace_spans_lost_total", "Spans that the disk did not take.");
  const file = new RotatingFile(disk, path, maxTraceFileBytes);
  let waiting: OtlpSpan[] = [];
  let writing: Promise<void> | null = null;

  async function drain(): Promise<void> {
    while (waiting.length > 0) {
      const spans = waiting.slice(0, maxTraceBatchSpans);
      waiting = waiting.slice(maxTraceBatchSpans);
      try {
        await file.append(utf8(otlpLine(service, spans)));
        written.add(spans.length);
      } catch (error) {
        lost.add(spans.length);
        log.error("Cannot write traces", { path, spans: spans.length, error: String(error) });
      }
    }
    // Cleared in the same tick as the last queue check, so that a later span starts a new drain.
    writing = null;
  }

  return {
    take(span) {
      if (waiting.length >= maxWaitingSpans) return lost.add(1);
      waiting.push(span);
      // Deferred, so that spans from the same tick share a batch.
      writing ??= Promise.resolve().then(drain);
    },
    async close() {
      while (writing !== null) await writing;
      file.close();
    },
  };
}
