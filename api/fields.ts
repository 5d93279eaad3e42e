import { compareStrings } from "./go_text.ts";
import { SelectorError } from "./labels.ts";

/** `field` equals, or differs from, `value`. */
export interface FieldRequirement {
  readonly field: string;
  readonly operator: "=" | "!=";
  readonly value: string;
}

/** Requirements that must all be met. An empty list matches everything. */
export type FieldSelector = readonly FieldRequirement[];

const termsMax = 256;

/** Reads `spec.nodeName=n1,status.phase!=Failed`. @throws SelectorError */
export function parseFieldSelector(text: string): FieldSelector {
  const requirements: FieldRequirement[] = [];
  for (const part of (text.match(/(?:[^,\\]|\\[^]?)+/g) ?? []).sort(compareStrings)) {
    const requirement = parseTerm(part);
    if (requirement === undefined) {
      throw new SelectorError(`invalid selector: '${text}'; can't understand '${part}'`);
    }
    if (requirement.field !== "" || requirement.value !== "") requirements.push(requirement);
    if (requirements.length > termsMax) throw new SelectorError("too many field selector terms");
  }
  return requirements;
}

function parseTerm(part: string): FieldRequirement | undefined {
  const found = /!=|==|=/.exec(part);
  if (found === null) return undefined;
  const value = unescaped(part.slice(found.index + found[0].length));
  return { field: part.slice(0, found.index), operator: found[0] === "!=" ? "!=" : "=", value };
}

/** Removes the backslash escapes of `\`, `,` and `=` from a selector value. */
function unescaped(value: string): string {
  return value.replace(/\\[^]?|=/g, (found) => {
    if (/^\\[\\,=]/.test(found)) return found.slice(1);
    const why = found === "=" ? "unescaped character in value: 61" : `invalid escape sequence: ${found}`;
    throw new SelectorError(`invalid field selector: ${why}`);
  });
}

/** @param read gives a field's text, "" when it is not set */
export function matchesFields(selector: FieldSelector, read: (field: string) => string): boolean {
  for (const { field, operator, value } of selector) {
    if ((read(field) === value) !== (operator === "=")) return false;
  }
  return true;
}

/** Returns the value that the selector requires `field` to equal, if any. Watches are indexed by it. */
export function requiredValue(selector: FieldSelector, field: string): string | undefined {
  return selector.find((term) => term.field === field && term.operator === "=")?.value;
}
