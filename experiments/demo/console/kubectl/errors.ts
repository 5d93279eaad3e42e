/** Words failures as kubectl does. */
import { ApiError } from "../../../../api/status.ts";
import { TransportError } from "../../../../client/errors.ts";
import { CommandError } from "../types.ts";

export function kubectlError(message: string): CommandError {
  return new CommandError(`error: ${message}`);
}

/** Returns kubectl's line for a failure. @param during what was attempted, as a prefix @throws any error that is a bug */
export function failureText(error: unknown, during = ""): string {
  if (error instanceof CommandError) return error.message;
  if (error instanceof TransportError) return `Unable to connect to the server: ${error.message}`;
  if (!(error instanceof ApiError)) throw error;
  const { reason, details } = error.status;
  if (reason === "Invalid" && !details?.kind) return `The request is invalid: ${error.message}`;
  if (reason !== "Invalid" || !details?.kind) {
    return `Error from server${reason ? ` (${reason})` : ""}: ${during}${error.message}`;
  }
  const causes = [...new Set(details.causes?.map(({ field, message }) => `${field}: ${message}`))];
  const list = causes.length === 1 ? causes[0] : causes.map((each) => `\n* ${each}`).join("");
  return `The ${details.kind} "${details.name ?? ""}" is invalid: ${list}`;
}

/** Returns a handler for a rejection, which words the server's refusal as kubectl's own error. */
export function rewordAs(prefix: string): (error: unknown) => never {
  return (error) => {
    throw error instanceof ApiError ? kubectlError(prefix + error.message) : error;
  };
}

/** Refuses a name that would make a request's path mean another object, such as the whole collection. */
export function requirePathSegment(name: string, what: "resource name" | "namespace"): void {
  if (name === "") throw kubectlError(`${what} may not be empty`);
  const character = /[/%]/.exec(name)?.[0];
  if (name === "." || name === "..") throw kubectlError(`invalid ${what} "${name}": [may not be '${name}']`);
  if (character) throw kubectlError(`invalid ${what} "${name}": [may not contain '${character}']`);
  if (!name.isWellFormed()) throw kubectlError(`invalid ${what}: it is not valid Unicode`);
}
