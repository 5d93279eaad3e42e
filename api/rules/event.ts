/** Events. Errors name the fields of the core group, also for events.k8s.io. */
import { type FieldError, invalid, required } from "../field_errors.ts";
import type { CoreV1Event } from "../gen/types.ts";
import { byteLength } from "../go_text.ts";
import { equalJson } from "../json_value.ts";
import { validateQualifiedName, validateRequiredFields } from "./common.ts";
import { validateImmutable } from "./meta.ts";

const lengthsMax = [["reportingInstance", 128], ["action", 128], ["reason", 128], ["message", 1024]] as const;

/** @param reporter the name of the `reportingComponent` field in the request's API version */
export function validateEvent(event: CoreV1Event, reporter: string): FieldError[] {
  const namespace = event.metadata?.namespace ?? "";
  const involvedNamespace = event.involvedObject.namespace ?? "";
  const mismatch = [invalid("involvedObject.namespace", involvedNamespace, "does not match event.namespace")];
  // Events about cluster-scoped objects are in the "default" namespace by convention.
  if (event.eventTime === undefined) return namespace === (involvedNamespace || "default") ? [] : mismatch;
  const { reportingComponent = "" } = event;
  return [
    ...involvedNamespace === "" && namespace !== "kube-system" && namespace !== "default" ? mismatch : [],
    ...reportingComponent === "" ? [required(reporter)] : [],
    ...validateQualifiedName(reportingComponent, reporter),
    ...validateRequiredFields(event, "", "reportingInstance", "action", "reason"),
    ...lengthsMax.filter(([field, max]) => byteLength(event[field] ?? "") > max)
      .map(([field, max]) => invalid(field, "", `can have at most ${max} characters`)),
  ];
}

/** The fields that an update may not change. Only `series` is mutable. */
const immutableFields = [
  "involvedObject",
  "reason",
  "message",
  "source",
  "firstTimestamp",
  "lastTimestamp",
  "count",
  "type",
  "eventTime",
  "action",
  "related",
  "reportingComponent",
  "reportingInstance",
] as const;

/** Validates an Event of events.k8s.io, which makes no allowance for older clients. */
export function validateEventsV1Event(event: CoreV1Event, old: CoreV1Event | undefined): FieldError[] {
  const { series, type = "" } = event;
  const errors = validateEvent(event, "reportingController");
  if (series !== undefined && !equalJson(series, old?.series)) {
    if ((series.count ?? 0) < 2) errors.push(invalid("series.count", "", "should be at least 2"));
    errors.push(...validateRequiredFields(series, "series", "lastObservedTime"));
  }
  if (old !== undefined) {
    return errors.concat(immutableFields.flatMap((field) => {
      const zero = typeof old[field] === "string" && field !== "eventTime" ? "" : undefined;
      if (equalJson(event[field], old[field])) return [];
      return validateImmutable(
        event[field] ?? zero,
        old[field],
        field === "reportingComponent" ? "reportingController" : field,
      );
    }));
  }
  errors.push(...validateRequiredFields(event, "", "eventTime"));
  if (type !== "Normal" && type !== "Warning") errors.push(invalid("type", "", `has invalid value: ${type}`));
  for (const field of ["firstTimestamp", "lastTimestamp", "count", "source"] as const) {
    if (event[field] !== undefined && !equalJson(event[field], {})) {
      errors.push(invalid(field, "", "needs to be unset"));
    }
  }
  return errors;
}
