/** Defines Events, which the core and events.k8s.io groups serve with different field names. */
import { asCoreEvent, asEventsV1Event } from "../events.ts";
import type { CoreV1Event, EventsV1Event } from "../gen/types.ts";
import { asRecord, getPath, type Json, numberOrZero, text } from "../json_value.ts";
import type { KubeObject } from "../meta.ts";
import { events, newEvents } from "../resources.ts";
import { validateEvent, validateEventsV1Event } from "../rules/event.ts";
import { pathSegmentNameProblems } from "../rules/schema_rules.ts";
import { nameOf } from "../table/cells.ts";
import { columns } from "../table/columns.ts";
import { formatAge } from "../table/duration.ts";
import { defineKind } from "./kind.ts";

export const event = defineKind<CoreV1Event>(events, {
  example: { involvedObject: { namespace: "default" } },
  // Names are validated loosely, because old clients derive an Event's name from its object's name.
  rules: {
    name: pathSegmentNameProblems,
    anyFinalizer: true,
    check: (event) => validateEvent(event, "reportingComponent"),
  },
  printer: {
    columns: columns(
      "Last Seen",
      "Type",
      "Reason",
      "Object",
      "Subobject*",
      "Source*",
      "Message",
      "First Seen*",
      "Count*",
      "Name*",
    ),
    cells: (it, now) => {
      const involved = asRecord(it["involvedObject"]);
      const first = formatAge(text(it["firstTimestamp"]) || it["eventTime"], now);
      const lastSeen = text(
        it["series"] === undefined ? it["lastTimestamp"] : getPath(it, "series", "lastObservedTime"),
      );
      const target = `${text(involved["kind"]).toLowerCase()}${involved["name"] ? `/${text(involved["name"])}` : ""}`;
      return [
        lastSeen === "" && it["series"] === undefined ? first : formatAge(lastSeen, now),
        text(it["type"]),
        text(it["reason"]),
        target,
        text(involved["fieldPath"]),
        eventSource(it),
        text(it["message"]).trim(),
        first,
        it["series"] === undefined ? numberOrZero(it["count"]) || 1 : numberOrZero(getPath(it, "series", "count")),
        nameOf(it),
      ];
    },
  },
  fields: eventFields,
  createsOnUpdate: true,
});

/** The events.k8s.io Event. Its validation is stricter, since it need not support older clients. */
export const eventsV1Event = defineKind<EventsV1Event>(newEvents, {
  example: {
    eventTime: "2026-01-01T00:00:00.000000Z",
    action: "Do",
    reason: "Test",
    type: "Normal",
    reportingController: "test-controller",
    reportingInstance: "test-node",
    regarding: { namespace: "default" },
  },
  rules: {
    anyGenerateName: true,
    check: (event, old) => validateEventsV1Event(asCoreEvent(event), old && asCoreEvent(old)),
  },
  fields: newEventFields,
  createsOnUpdate: true,
  storedAs: {
    kind: event,
    read: (stored) => asEventsV1Event(stored as CoreV1Event),
    write: (served) => asCoreEvent(served as EventsV1Event),
  },
});

function eventFields(event: KubeObject): Record<string, string> {
  const involved = asRecord(getPath(event, "involvedObject"));
  const source = text(getPath(event, "source", "component"));
  return {
    "involvedObject.kind": text(involved["kind"]),
    "involvedObject.namespace": text(involved["namespace"]),
    "involvedObject.name": text(involved["name"]),
    "involvedObject.uid": text(involved["uid"]),
    "involvedObject.apiVersion": text(involved["apiVersion"]),
    "involvedObject.resourceVersion": text(involved["resourceVersion"]),
    "involvedObject.fieldPath": text(involved["fieldPath"]),
    reason: text(getPath(event, "reason")),
    reportingComponent: text(getPath(event, "reportingComponent")),
    source: source === "" ? text(getPath(event, "reportingComponent")) : source,
    type: text(getPath(event, "type")),
  };
}

/** Like {@linkcode eventFields}, with the field names of events.k8s.io. */
function newEventFields(event: KubeObject): Record<string, string> {
  return Object.fromEntries(
    Object.entries(eventFields(asCoreEvent(event as EventsV1Event)))
      .filter(([name]) => name !== "source")
      .map(([name, value]) => [name.replace("involvedObject", "regarding").replace("Component", "Controller"), value]),
  );
}

function eventSource(event: Json): string {
  const component = text(getPath(event, "source", "component")) || text(event["reportingComponent"]);
  const host = text(getPath(event, "source", "host")) || text(event["reportingInstance"]);
  return host === "" ? component : `${component}, ${host}`;
}
