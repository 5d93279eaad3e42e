/**
 * Converts Events between core/v1 (the storage version) and events.k8s.io, which names some fields differently.
 * @see KEP-383; kubernetes pkg/apis/events/v1/conversion.go
 */
import type { CoreV1Event, EventsV1Event } from "./gen/types.ts";

const names = {
  count: "deprecatedCount",
  firstTimestamp: "deprecatedFirstTimestamp",
  involvedObject: "regarding",
  lastTimestamp: "deprecatedLastTimestamp",
  message: "note",
  reportingComponent: "reportingController",
  source: "deprecatedSource",
} as const satisfies Partial<Record<keyof CoreV1Event, keyof EventsV1Event>>;

const newNamesByCoreName: ReadonlyMap<string, string> = new Map(Object.entries(names));
const coreNamesByNewName: ReadonlyMap<string, string> = new Map(Object.entries(names).map(([old, now]) => [now, old]));

function rename(object: object, to: ReadonlyMap<string, string>, apiVersion: string): Record<string, unknown> {
  const fields = Object.entries(object).map(([name, value]) => [to.get(name) ?? name, value]);
  return { ...Object.fromEntries(fields), apiVersion, kind: "Event" };
}

/** Converts an events.k8s.io Event to core/v1. The result is a shallow copy. */
export function asCoreEvent(event: Readonly<EventsV1Event>): CoreV1Event {
  const core = rename(event, coreNamesByNewName, "v1");
  // `involvedObject` is always present in core/v1.
  return { involvedObject: {}, ...core } as CoreV1Event;
}

/** Converts a core/v1 Event to events.k8s.io. The result is a shallow copy. */
export function asEventsV1Event(event: Readonly<CoreV1Event>): EventsV1Event {
  return rename(event, newNamesByCoreName, "events.k8s.io/v1") as unknown as EventsV1Event;
}
