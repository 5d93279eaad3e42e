/** Parses the values of `--namespace` and `--set`, and of the fields of an experiment that mean the same. */
import { parseObjectName, ValueError } from "../../base/values/mod.ts";

const maxNamespaceLength = 63;

/** @throws ValueError */
export function parseNamespace(text: string): string {
  const name = parseObjectName(text);
  if (name.length <= maxNamespaceLength && !name.includes(".")) return name;
  throw new ValueError(`Not a namespace: those have no dots, and at most ${maxNamespaceLength} characters.`);
}

/** Helm parses the assignments itself. @throws ValueError */
export function parseAssignments(text: string): string {
  if (text.indexOf("=") > 0) return text;
  throw new ValueError("Expected a key and its value, such as replicaCount=3.");
}

/** A switch, a count or a quantity cannot be a password. */
const harmlessValue = /^(true|false|null|\d{1,3}(\.\d{1,3})?|\d{1,5}(\.\d{1,3})?(m|[KMGT]i|%))?$/;

/** Returns the assignments of one `--set` with `redacted` for each value that may be a password. */
export function redactedAssignments(text: string): string {
  // A comma separates two assignments, unless it is escaped or within a list in braces.
  const assignments = text.match(/(?:\\.|\{[^}]*\}?|[^,])+/gs) ?? [];
  return assignments.map((each) => {
    const at = each.indexOf("=") + 1;
    return at > 0 && harmlessValue.test(each.slice(at)) ? each : `${each.slice(0, at)}redacted`;
  }).join(",");
}
