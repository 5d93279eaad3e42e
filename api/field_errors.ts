import { printValue, quote } from "./go_text.ts";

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

/** One thing wrong with an object. `field` is a path such as `spec.containers[0].name`; `message` does not repeat it. */
export interface FieldError {
  readonly reason: CauseReason;
  readonly field: string;
  readonly message: string;
  /** The structure that the message shows, for api/internal_form.ts. */
  readonly value?: object;
}

function showing(value: unknown, error: FieldError): FieldError {
  return typeof value === "object" && value !== null ? { ...error, value } : error;
}

function withDetail(head: string, detail: string): string {
  return detail === "" ? head : `${head}: ${detail}`;
}

export function required(field: string, detail = ""): FieldError {
  return { reason: "FieldValueRequired", field, message: withDetail("Required value", detail) };
}

export function invalid(field: string, value: unknown, detail: string): FieldError {
  const message = withDetail(`Invalid value: ${printValue(value)}`, detail);
  return showing(value, { reason: "FieldValueInvalid", field, message });
}

/** Where there is no one value to show. */
export function invalidBare(field: string, detail: string): FieldError {
  return { reason: "FieldValueInvalid", field, message: withDetail("Invalid value", detail) };
}

export function typeInvalid(field: string, value: unknown, detail: string): FieldError {
  return { reason: "FieldValueTypeInvalid", field, message: withDetail(`Invalid value: ${printValue(value)}`, detail) };
}

/** @param supported the values as they are to be listed (upstream lists sets in sorted order) */
export function notSupported(field: string, value: unknown, supported: readonly string[]): FieldError {
  const detail = supported.length === 0 ? "" : `supported values: ${supported.map(quote).join(", ")}`;
  const message = withDetail(`Unsupported value: ${printValue(value)}`, detail);
  return showing(value, { reason: "FieldValueNotSupported", field, message });
}

export function forbidden(field: string, detail: string): FieldError {
  return { reason: "FieldValueForbidden", field, message: withDetail("Forbidden", detail) };
}

export function duplicate(field: string, value: unknown): FieldError {
  return showing(value, { reason: "FieldValueDuplicate", field, message: `Duplicate value: ${printValue(value)}` });
}

export function notFound(field: string, value: unknown): FieldError {
  return { reason: "FieldValueNotFound", field, message: `Not found: ${printValue(value)}` };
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

/** `path: body`, as in the text of an Invalid status. */
export function fieldErrorText(error: FieldError): string {
  return `${error.field}: ${error.message}`;
}

/** One error's text, or `[a, b]` for several; repeated ones are said once. */
export function aggregateText(errors: readonly FieldError[]): string {
  const texts = [...new Set(errors.map(fieldErrorText))];
  return texts.length === 1 ? (texts[0] as string) : `[${texts.join(", ")}]`;
}
