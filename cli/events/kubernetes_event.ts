import type { CoreV1Event } from "../../api/gen/types.ts";
import { type ClusterSpec, systemPodsOf, workersOf } from "../../cluster/model/mod.ts";
import type { TimelineEvent } from "./timeline_event.ts";

/** Returns the components of this machine's control plane by the names of their mirror pods. */
export function mirroredComponentsOf(spec: ClusterSpec): Map<string, string> {
  return new Map(
    workersOf(spec).flatMap((worker) =>
      systemPodsOf(spec, worker).filter(({ instance }) => instance.kind !== "proxy")
        .map(({ name, instance }) => [`${name}-${worker.node}`, instance.name] as const)
    ),
  );
}

/**
 * Converts an Event to a timeline entry dated at its latest occurrence. Returns null if it has no timestamp.
 * @param mirrored the result of {@linkcode mirroredComponentsOf}
 */
export function toTimelineEvent(
  event: Readonly<CoreV1Event>,
  mirrored: ReadonlyMap<string, string> = new Map(),
): TimelineEvent | null {
  const { series, lastTimestamp, eventTime, firstTimestamp, metadata, involvedObject, source } = event;
  const time = series?.lastObservedTime ?? lastTimestamp ?? eventTime ?? firstTimestamp ?? metadata.creationTimestamp;
  const at = Date.parse(time ?? "");
  if (Number.isNaN(at)) return null;
  const { kind = "", namespace, name = "" } = involvedObject;
  const times = series?.count ?? event.count ?? 1;
  const component = kind === "Pod" && namespace === "kube-system" ? mirrored.get(name) : undefined;
  // Without this note, the loss of a worker reads as the loss of a member of the store.
  const note = component === undefined ? "" : ` (only a mirror pod: ${component} does not run on this node)`;
  return {
    at,
    kind: event.type === "Warning" ? "warning" : "event",
    source: source?.host ?? nonEmpty(event.reportingComponent) ?? source?.component ?? "",
    says: `${event.reason ?? ""} ${kind.toLowerCase()} ${namespace === undefined ? "" : `${namespace}/`}${name}: ` +
      `${event.message ?? ""}${times > 1 ? ` (${times} times)` : ""}${note}`,
  };
}

function nonEmpty(text: string | undefined): string | undefined {
  return text === "" ? undefined : text;
}
