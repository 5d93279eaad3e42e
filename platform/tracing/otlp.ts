/**
 * A span in OTLP's JSON encoding: IDs are hexadecimal, kinds are numbers, and 64-bit integers are strings.
 * @see https://opentelemetry.io/docs/specs/otlp/#json-protobuf-encoding, opentelemetry/proto/trace/v1/trace.proto
 */
export interface OtlpSpan {
  readonly traceId: string;
  readonly spanId: string;
  readonly parentSpanId?: string;
  readonly name: string;
  readonly kind: number;
  readonly startTimeUnixNano: string;
  readonly endTimeUnixNano: string;
  readonly attributes: readonly OtlpAttribute[];
  readonly links?: readonly { readonly traceId: string; readonly spanId: string }[];
  /** Code 2 means an error. An absent code means that the status is unset. */
  readonly status: { readonly code?: 2; readonly message?: string };
}

export interface OtlpAttribute {
  readonly key: string;
  readonly value: { readonly stringValue: string } | { readonly intValue: string } | { readonly boolValue: boolean };
}

/** A span attribute's value. Numbers are truncated to integers. */
export type AttributeValue = string | number | boolean;

/** A `server` span handles a request from another process, and a `client` span sends one. */
export type SpanKind = "internal" | "server" | "client";

export const otlpKinds: Readonly<Record<SpanKind, number>> = { internal: 1, server: 2, client: 3 };

export function otlpAttribute(key: string, value: AttributeValue): OtlpAttribute {
  switch (typeof value) {
    case "string":
      return { key, value: { stringValue: value } };
    case "number":
      return { key, value: { intValue: String(Math.trunc(value)) } };
    case "boolean":
      return { key, value: { boolValue: value } };
  }
}

/** Converts epoch milliseconds to a nanosecond string, with the microsecond precision that a float allows. */
export function toUnixNanos(epochMs: number): string {
  return `${Math.round(epochMs * 1000)}000`;
}

/** Encodes spans as one line of OTLP JSON. `service` names the process that produced them. */
export function otlpLine(service: string, spans: readonly OtlpSpan[]): string {
  const resource = {
    attributes: [otlpAttribute("service.name", service), otlpAttribute("service.namespace", "sauropod")],
  };
  const message = { resourceSpans: [{ resource, scopeSpans: [{ scope: { name: "sauropod" }, spans }] }] };
  return `${JSON.stringify(message)}\n`;
}
