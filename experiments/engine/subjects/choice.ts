/** The values of `--subject`, which `chaos run` and `bench` share. */
import { parseChoice, trimSpaceAndQuotes, ValueError } from "../../../base/values/mod.ts";

export type SubjectChoice = "sauropod" | "kubernetes" | `context/${string}`;

/** @throws ValueError */
export function parseSubject(text: string): SubjectChoice {
  const [isContext, name] = /^context(?:\/(.*))?$/is.exec(trimSpaceAndQuotes(text)) ?? [];
  // An existing cluster is never implied, so the current context is no default.
  if (isContext !== undefined && !name) throw new ValueError("Name the context, as in context/staging.");
  if (name !== undefined) return `context/${name}`;
  try {
    return parseChoice(["sauropod", "kubernetes"] as const, text);
  } catch (error) {
    throw error instanceof ValueError ? new ValueError(`${error.message} A cluster of yours is context/NAME.`) : error;
  }
}

/** Returns the kubeconfig context that a subject names, if it is an existing cluster. */
export function contextOf(subject: SubjectChoice | undefined): string | undefined {
  return subject?.startsWith("context/") ? subject.slice("context/".length) : undefined;
}
