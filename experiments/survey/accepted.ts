/** Reads `--accept`, the findings and doubts that a team has decided to live with. */
import { ValueError } from "../../base/values/mod.ts";
import {
  ConfigBuilder,
  configErrorOf,
  DocumentError,
  type DocumentNode,
  readDocuments,
} from "../../cluster/compat/config/portable.ts";
import { type DoubtCode, isDoubtCode, parseDoubtCode } from "../report/doubts.ts";
import { causeNamed, causes } from "./causes/mod.ts";
import { canonical } from "./selection.ts";
import type { Severity } from "./weakness.ts";

/** An entry without an object accepts its cause everywhere, and one without a cause accepts all of its object. */
export interface Accepted {
  readonly object: string | undefined;
  readonly cause: string | undefined;
  /** An entry with a code accepts doubts, and no finding. */
  readonly code?: DoubtCode;
  /** An entry from an earlier report accepts a warning only while it is one. */
  readonly isOnlyWarning?: true;
  readonly reason: string;
  /** It is 0 for a code on the command line. */
  readonly line: number;
}

/** The file is a list, or has one under `findings`, as a report.json does. @throws CliError */
export function parseAccepted(source: string, file: string): Accepted[] {
  const reader = new ConfigBuilder({});
  let trees: DocumentNode[] = [];
  try {
    trees = [...readDocuments(source)];
  } catch (error) {
    if (!(error instanceof DocumentError)) throw error;
    reader.problems.push(error.message);
  }
  const itemsOf = (tree: DocumentNode) => {
    const lists = ["findings", "doubts", "accept"].flatMap((key) =>
      tree.kind === "mapping" && tree.entries.get(key) || []
    );
    return (lists.length > 0 ? lists : [tree]).flatMap((list) => reader.items(list));
  };
  const entries = trees.flatMap(itemsOf).map((item): Accepted => {
    const valueOf = <T>(name: string, parse: (text: string) => T) => {
      const tree = item.kind === "mapping" ? item.entries.get(name) : undefined;
      return tree && reader.value(tree, parse);
    };
    const problems = reader.problems.length;
    const object = valueOf("object", (text) => canonical(text.trim()));
    const cause = valueOf("cause", parseCause);
    const code = item.kind === "scalar" && isDoubtCode(item.text) ? item.text : valueOf("code", parseDoubtCode);
    // A misspelt field would otherwise accept more than was meant.
    const isOfReport = item.kind === "mapping" && (item.entries.has("severity") || item.entries.has("accepted"));
    const stray = item.kind === "mapping" && !isOfReport &&
      [...item.entries.keys()].find((key) => !/^(object|cause|code|reason)$/.test(key));
    if (stray) reader.refuse(item, `has ${stray}, but an entry takes object, cause or code, and reason`);
    else if ((object ?? cause ?? code) === undefined && reader.problems.length === problems) {
      reader.refuse(item, "needs an object or a cause, as in { object: deployment/web, cause: single replica }");
    }
    const isWarning = valueOf("severity", (text) => text) === "warning";
    return {
      object,
      cause,
      ...code && { code },
      ...isWarning && { isOnlyWarning: true },
      reason: valueOf("reason", (text) => text) ?? "",
      line: item.line,
    };
  });
  if (reader.problems.length > 0) throw configErrorOf(file, { problems: reader.problems }, "docs/survey.md");
  return entries;
}

function parseCause(text: string): string {
  const cause = causeNamed(text);
  if (cause === undefined) throw new ValueError(`Not one of: ${causes.map(({ name }) => name).join(", ")}.`);
  return cause.name;
}

export function accepts(
  { object, cause, code, isOnlyWarning }: Accepted,
  finding: { readonly object: string; readonly cause: string; readonly severity: Severity },
): boolean {
  return code === undefined && (object ?? finding.object) === finding.object &&
    (cause ?? finding.cause) === finding.cause &&
    !(isOnlyWarning && finding.severity === "error");
}
