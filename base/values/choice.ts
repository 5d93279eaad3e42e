import { closestSpelling } from "./names.ts";
import { normalizeToAscii } from "./typed_text.ts";
import { ValueError } from "./value_error.ts";

/** Matches one of the choices, ignoring case. @throws {ValueError} suggesting the closest one */
export function parseChoice<T extends string>(choices: readonly T[], text: string): T {
  const normalized = normalizeToAscii(text);
  const found = choices.find((each) => each === normalized) ??
    choices.find((each) => each.toLowerCase() === normalized.toLowerCase());
  if (found !== undefined) return found;
  const suggestion = closestSpelling(normalized, choices);
  const hint = suggestion === null ? "" : ` Did you mean ${suggestion}?`;
  throw new ValueError(`Allowed choices are ${choices.join(", ")}.${hint}`);
}
