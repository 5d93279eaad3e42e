import type { Assumption } from "../objects/assumption.ts";
import { htmlTable } from "./page.ts";
import { counted } from "./text.ts";

/** A text report has room for this many kinds of assumptions, and this many objects for each. */
const linesMax = 12;
const objectsMax = 3;

/** Returns a heading and a table of all assumptions, or nothing if there are none. */
export function assumptionsHtml(assumptions: readonly Assumption[]): string[] {
  const rows = assumptions.map(({ object, field, assumed }) => [object, field, assumed]);
  return rows.length === 0
    ? []
    : ["<h2>Assumptions</h2>", htmlTable([["object", "field", "assumed"], ...rows], "words")];
}

export interface AssumptionOptions {
  /** The objects that a finding names, whose assumptions come first. */
  readonly touched?: ReadonlySet<string>;
  /** Whether a file has all assumptions, so that the first are enough. That is the default. */
  readonly isListedElsewhere?: boolean;
}

/** Counts the assumptions and shows them, with equal ones on one line. */
export function assumptionLines(
  assumptions: readonly Assumption[],
  { touched = new Set(), isListedElsewhere = true }: AssumptionOptions = {},
): string[] {
  if (assumptions.length === 0) return [];
  const isTouched = ({ object }: Assumption) => Number(touched.has(object));
  const lastNameOf = ({ field }: Assumption) => field.slice(field.lastIndexOf(".") + 1);
  const sorted = assumptions.toSorted((a, b) => isTouched(b) - isTouched(a));
  const groups = [...Map.groupBy(sorted, (each) => `${lastNameOf(each)} ${each.assumed}`).values()];
  const shown = isListedElsewhere ? linesMax : Infinity;
  const lines = groups.slice(0, shown).flatMap(([first, ...others]) => {
    if (first === undefined) return [];
    const objects = [...new Set([first, ...others].map(({ object }) => object))];
    const more = objects.length > objectsMax ? ` and ${objects.length - objectsMax} more` : "";
    const field = first.field === "" ? "" : ` (${others.length === 0 ? first.field : lastNameOf(first)})`;
    return [`- ${objects.slice(0, objectsMax).join(", ")}${more}${field}: ${first.assumed}`];
  });
  const hidden = groups.slice(shown).flat().length;
  return [
    `${counted(assumptions.length, "assumption")} about the input:`,
    ...lines,
    ...hidden > 0 ? [`- and ${hidden} more, which -o json and --out list`] : [],
  ];
}
