import type { CoreV1Event } from "../../api/gen/types.ts";
import type { TimelineEvent } from "./timeline_event.ts";

/** Converts an Event to a timeline entry dated at its latest occurrence. Returns null if it has no timestamp. */
export function toTimelineEvent(event: Readonly<CoreV1Event>): TimelineEvent | null {
  const { series, lastTimestamp, eventTime, firstTimestamp, metadata, involvedObject, source } = event;
  const time = series?.lastObservedTime ?? lastTimestamp ?? eventTime ?? firstTimestamp ?? metadata.creationTimestamp;
  const at = Date.parse(time ?? "");
  if (Number.isNaN(at)) return null;
  const { kind = "", namespace, name = "" } = involvedObject;
  const times = series?.count ?? event.count ?? 1;
  return {
    at,
    kind: event.type === "Warning" ? "warning" : "event",
    source: source?.host ?? nonEmpty(event.reportingComponent) ?? source?.component ?? "",
    says: `${event.reason ?? ""} ${kind.toLowerCase()} ${namespace === undefined ? "" : `${namespace}/`}${name}: ` +
      `${event.message ?? ""}${times > 1 ? ` (${times} times)` : ""}`,
  };
}

function nonEmpty(text: string | undefined): string | undefined {
  return text === "" ? undefined : text;
}
