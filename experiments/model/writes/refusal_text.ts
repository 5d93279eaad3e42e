/** Words the API's refusal of an invalid object. Each function returns undefined for any other refusal. */
import type { Status, StatusCause } from "../../../api/status.ts";
import { someOf } from "../../objects/objects.ts";

/** Returns the fields that make an object invalid. A policy's denial has the same code, but names no field. */
export function invalidFieldsOf({ reason, details }: Status): StatusCause[] {
  return reason === "Invalid" ? details?.causes?.filter(({ field }) => field) ?? [] : [];
}

/** Returns the API's message without its first words, which name the object. */
export function joinCauses(refusal: Status): string | undefined {
  return invalidFieldsOf(refusal).length === 0 ? undefined : refusal.message?.replace(/^.*? is invalid: /, "");
}

/** Returns the explanation of each field without its value, which may be a whole template, and without any diff. */
export function explanationsOf(causes: readonly StatusCause[]): string | undefined {
  return causes.map(({ field, message = "" }) => `${field}: ${message.split("\n")[0]?.split(": ").at(-1)}`).join(
    "; ",
  ) ||
    undefined;
}

/** Returns only the type of each error, since the rest of a schema's message quotes a value that may be a password. */
export function errorTypesOf(causes: readonly StatusCause[]): string | undefined {
  const texts = causes.map(({ field, message = "" }) =>
    `${field === "<nil>" ? "" : `${field}: `}${message.split(":")[0]}`
  );
  return someOf([...new Set(texts)], 3) || undefined;
}
