/** A row of the table in `../doubts.ts`. Its key is the code, in lower case with hyphens. */
export interface DoubtRow {
  /** One sentence for the manual's list: what was left out, assumed or doubted, and what avoids that. */
  readonly meaning: string;
  /** A sentence that says why the code never changes an answer. Without one, it can. */
  readonly harmless?: string;
}

export type DoubtRows = Readonly<Record<string, DoubtRow>>;

/** The usual reasons why a code is harmless. */
export const harmless = {
  chosen: "You chose it.",
  standIn: "It is an ordinary stand-in.",
  unjudged: "It touches no figure that is judged.",
  cautious: "It can only make the result look worse.",
} as const;
