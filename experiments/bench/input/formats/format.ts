/** The terms in which a format of traces describes its columns. One reader, `openTable`, serves all of them. */
import type { NodeField, PodField } from "../columns.ts";

/** A column from which a field can take its value. Titles match in any case and with any punctuation. */
export interface Source {
  readonly title: string;
  /** A key of `units` in cells.ts. */
  readonly unit?: string;
  /** The report's words for the unit, if the column has a notation of its own. */
  readonly notation?: string;
  /**
   * Reads that notation, and returns millicores, bytes, thousandths of a GPU, milliseconds or a count.
   * @returns undefined if the cell says nothing about the field
   * @throws ValueError whose message continues the cell's text
   */
  readonly parse?: (text: string) => number | undefined;
  /** An amount is the whole job's, unless it is given for each of the job's CPUs or pods. */
  readonly per?: "cpu" | "pod";
  /** The title of a column whose text completes a name. */
  readonly suffix?: string;
  /** Whether the title may stand for something else. The column is then not used if none of its first values parses. */
  readonly mayBeOther?: boolean;
  /** Whether the column is read only if it is the first that the table has for its field. */
  readonly isFallback?: boolean;
  /** Whether the column is read only if `--columns` names it. */
  readonly isOnRequest?: boolean;
  /**
   * Other programs use this title for something else, so only its exact spelling is taken without a question. With
   * `always`, another spelling is refused, and with `inOwnTable` it is unless the table has no title but ours. With `read`
   * and `ignored`, the report has a note that says which was done.
   */
  readonly ambiguous?: "always" | "inOwnTable" | "read" | "ignored";
}

/** Leaves out a row in which each of the named cells matches. It has no effect if the table lacks one of them. */
export interface RowRule {
  readonly reason: string;
  readonly when: Readonly<Record<string, RegExp>>;
  /** The cells of these two columns must also be equal. */
  readonly equal?: readonly [string, string];
}

export interface TableFormat<Field extends string> {
  /** The value of `--format`. */
  readonly name: string;
  readonly label: string;
  /** In each row, a field takes its value from the first of its columns that has one. */
  readonly columns: Readonly<Partial<Record<Field, readonly Source[]>>>;
  /** A header is of this format if it has a title from each list. Only the generic table has no signature. */
  readonly signature?: readonly (readonly string[])[];
  /** The titles of a file that has no header, and a pattern that tells its rows from those of other formats. */
  readonly headerless?: { readonly titles: readonly string[]; readonly row: RegExp; readonly delimiter: "," | " " };
  /** The start of a line that is a comment. */
  readonly comment?: string;
  /** Matches the format's own words for no value. */
  readonly empty?: RegExp;
  readonly leftOut?: readonly RowRule[];
  /**
   * The program writes this delimiter and never quotes, so the delimiter may also stand inside the `freeText` columns.
   * The `shapes` of other cells tell in which of them it does.
   */
  readonly unquoted?: {
    readonly delimiter: string;
    readonly freeText: readonly string[];
    readonly shapes: Readonly<Record<string, RegExp>>;
  };
  /** The facts that a reader of the report should know, because the replay differs from the recorded cluster. */
  readonly notes?: readonly string[];
}

export interface NodeFormat extends TableFormat<NodeField> {
  /** Whether a machine has a row for each change of its state. Only the first is read. */
  readonly repeatsNodes?: boolean;
}

export interface TraceFormat extends TableFormat<PodField> {
  /** A batch system has no limit of pods on a node, and spreads a job that is too large for one node over several. */
  readonly isBatch?: boolean;
  /** The table must have a column for one field of each list. The hint says how to get such a table. */
  readonly needs?: { readonly fields: readonly (readonly PodField[])[]; readonly hint: string };
  /** Whether a job's name, arrival and start identify it, so that files which overlap can be joined. */
  readonly mayRepeatJobs?: boolean;
  /** Matches the part of a name that the components of one job share. They are a gang. */
  readonly componentOf?: RegExp;
  /** The title of the column that says how often a job was requeued. */
  readonly restartsTitle?: string;
  /** The advice for jobs that seem to have run far beyond their time limit, because suspended time is not known. */
  readonly overrunHint?: string;
  /** Whether an empty arrival or start means that the pod already ran when the recording began. */
  readonly hasEarlierPods?: boolean;
  /** Returns the number of CPUs of the recorded machine, if the start of the file names it. */
  readonly cpusOf?: (head: string) => number | undefined;
  /** Turns a file that is no table into one, with a header and then a line for each entry. */
  readonly conversion?: { readonly head: RegExp; readonly toTable: (text: string) => string };
  /** The table of machines that is published with the trace. */
  readonly nodes?: NodeFormat;
}

/** Returns a source for each title, with nothing to say about it. */
export function titled(...titles: string[]): Source[] {
  return titles.map((title) => ({ title }));
}
