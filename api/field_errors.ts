import { formatQuotedValue, quote } from "./go_text.ts";

/** `reason` of a cause in `Status.details.causes`. @see apimachinery pkg/util/validation/field */
export type CauseReason =
  | "FieldValueNotFound"
  | "FieldValueRequired"
  | "FieldValueDuplicate"
  | "FieldValueInvalid"
  | "FieldValueNotSupported"
  | "FieldValueForbidden"
  | "FieldValueTooLong"
  | "FieldValueTooMany"
  | "FieldValueTypeInvalid"
  | "InternalError";

/** A validation error. `field` is a path such as `spec.containers[0].name`, which `message` does not repeat. */
export interface FieldError {
  readonly reason: CauseReason;
  readonly field: string;
  readonly message: string;
  /** The object printed in the message, kept so that api/internal_form.ts can reformat it. */
  readonly value?: object;
}

function withValue(value: unknown, error: FieldError): FieldError {
  return typeof value === "object" && value !== null ? { ...error, value } : error;
}

function withDetail(head: string, detail: string): string {
  return detail === "" ? head : `${head}: ${detail}`;
}

export function required(field: string, detail = ""): FieldError {
  return { reason: "FieldValueRequired", field, message: withDetail("Required value", detail) };
}

export function invalid(field: string, value: unknown, detail: string): FieldError {
  const message = withDetail(`Invalid value: ${formatQuotedValue(value)}`, detail);
  return withValue(value, { reason: "FieldValueInvalid", field, message });
}

/** Like {@linkcode invalid}, for errors that have no single value to print. */
export function invalidWithoutValue(field: string, detail: string): FieldError {
  return { reason: "FieldValueInvalid", field, message: withDetail("Invalid value", detail) };
}

export function typeInvalid(field: string, value: unknown, detail: string): FieldError {
  return {
    reason: "FieldValueTypeInvalid",
    field,
    message: withDetail(`Invalid value: ${formatQuotedValue(value)}`, detail),
  };
}

/** @param supported the values as they are to be listed (upstream lists sets in sorted order) */
export function notSupported(field: string, value: unknown, supported: readonly string[]): FieldError {
  const detail = supported.length === 0 ? "" : `supported values: ${supported.map(quote).join(", ")}`;
  const message = withDetail(`Unsupported value: ${formatQuotedValue(value)}`, detail);
  return withValue(value, { reason: "FieldValueNotSupported", field, message });
}

export function forbidden(field: string, detail: string): FieldError {
  return { reason: "FieldValueForbidden", field, message: withDetail("Forbidden", detail) };
}

export function duplicate(field: string, value: unknown): FieldError {
  return withValue(value, {
    reason: "FieldValueDuplicate",
    field,
    message: `Duplicate value: ${formatQuotedValue(value)}`,
  });
}

export function notFound(field: string, value: unknown): FieldError {
  return { reason: "FieldValueNotFound", field, message: `Not found: ${formatQuotedValue(value)}` };
}

export function internalError(field: string, detail: string): FieldError {
  return { reason: "InternalError", field, message: `Internal error: ${detail}` };
}

export function tooLong(field: string, bytesMax: number): FieldError {
  return { reason: "FieldValueTooLong", field, message: `Too long: may not be more than ${bytesMax} bytes` };
}

export function tooMany(field: string, actual: number, max: number): FieldError {
  return { reason: "FieldValueTooMany", field, message: `Too many: ${actual}: must have at most ${max} items` };
}

export function fieldErrorText(error: FieldError): string {
  return `${error.field}: ${error.message}`;
}

/** Joins errors as `[a, b]`, dropping duplicates. A single error has no brackets. */
export function joinFieldErrors(errors: readonly FieldError[]): string {
  const texts = [...new Set(errors.map(fieldErrorText))];
  return texts.length === 1 ? (texts[0] as string) : `[${texts.join(", ")}]`;
}
