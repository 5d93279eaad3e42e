import { notReadyError, readTextIfPresent } from "../cluster/system/mod.ts";
import type { OtlpSpan } from "../platform/tracing/mod.ts";
import { clusterPaths, dataDirectory } from "../cluster/directory/mod.ts";
import { type ClusterSpec, instancesOf } from "../cluster/model/mod.ts";
import { print, table } from "./output.ts";

export interface ComponentSpan extends OtlpSpan {
  readonly component: string;
}

/** The number of recent traces listed when no trace ID is given. */
const maxListedTraces = 20;

/** Implements `cluster trace`: prints one trace as a span tree, or lists the newest traces. */
export async function trace(spec: ClusterSpec, traceId: string | undefined): Promise<void> {
  const spans = await readSpans(spec);
  if (traceId === undefined) return print(traceTable(spans));
  const traceSpans = spans.filter((span) => span.traceId === traceId);
  if (traceSpans.length === 0) throw notReadyError(`No span of trace ${traceId} in ${clusterPaths.logs}/`);
  print(formatSpanTree(traceSpans));
}

async function readSpans(spec: ClusterSpec): Promise<ComponentSpan[]> {
  const spans: ComponentSpan[] = [];
  for (const { name } of instancesOf(spec)) {
    const path = `${dataDirectory(spec.name)}/${clusterPaths.logs}/traces-${name}.jsonl`;
    for (const file of [`${path}.1`, path]) spans.push(...parseSpans(name, await readTextIfPresent(file) ?? ""));
  }
  return spans;
}

/** Parses a component's trace file, ignoring an incomplete last line. */
export function parseSpans(component: string, text: string): ComponentSpan[] {
  return text.split("\n").slice(0, -1).flatMap((line) => {
    const message: OtlpMessage = JSON.parse(line);
    return message.resourceSpans.flatMap(({ scopeSpans }) =>
      scopeSpans.flatMap(({ spans }) => spans.map((span) => ({ ...span, component })))
    );
  });
}

/** One line of a trace file. */
interface OtlpMessage {
  readonly resourceSpans: readonly { readonly scopeSpans: readonly { readonly spans: readonly OtlpSpan[] }[] }[];
}

/** Formats the newest traces as a table with one row per root span. */
export function traceTable(spans: readonly ComponentSpan[]): string {
  const rows = roots(spans).toSorted(byStart).slice(-maxListedTraces).map((span) => [
    span.traceId,
    new Date(msOf(span.startTimeUnixNano)).toISOString(),
    `${(msOf(span.endTimeUnixNano) - msOf(span.startTimeUnixNano)).toFixed(2)} ms`,
    span.name,
  ]);
  return rows.length === 0 ? "No traces." : table(["TRACE", "BEGAN", "TOOK", "REQUEST"], rows);
}

/** Formats spans as an indented tree, with the start offset, duration, component and attributes of each. */
export function formatSpanTree(spans: readonly ComponentSpan[]): string {
  const zeroMs = Math.min(...spans.map((span) => msOf(span.startTimeUnixNano)));
  const rows: string[][] = [];
  const add = (span: ComponentSpan, depth: number) => {
    const startMs = msOf(span.startTimeUnixNano);
    const failed = span.status.code === undefined ? [] : [`FAILED: ${span.status.message ?? ""}`];
    const attributes = span.attributes.map(({ key, value }) => `${key}=${Object.values(value)[0]}`);
    rows.push([
      `+${(startMs - zeroMs).toFixed(2)} ms`,
      `${(msOf(span.endTimeUnixNano) - startMs).toFixed(2)} ms`,
      span.component,
      "  ".repeat(depth) + span.name,
      [...failed, ...attributes].join(" "),
    ]);
    for (const child of spans.filter((each) => each.parentSpanId === span.spanId).toSorted(byStart)) {
      add(child, depth + 1);
    }
  };
  for (const root of roots(spans).toSorted(byStart)) add(root, 0);
  return table(["BEGAN", "TOOK", "COMPONENT", "SPAN", "SAYS"], rows);
}

function roots(spans: readonly ComponentSpan[]): ComponentSpan[] {
  const spanIds = new Set(spans.map(({ spanId }) => spanId));
  return spans.filter(({ parentSpanId }) => parentSpanId === undefined || !spanIds.has(parentSpanId));
}

function byStart(a: ComponentSpan, b: ComponentSpan): number {
  return msOf(a.startTimeUnixNano) - msOf(b.startTimeUnixNano);
}

/** Converts nanoseconds to milliseconds. The last three digits are dropped to stay within double precision. */
function msOf(nanos: string): number {
  return Number(nanos.slice(0, -3)) / 1000;
}
