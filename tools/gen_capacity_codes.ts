/** Writes the list of codes at the end of docs/capacity.md from the table of doubts. */
import { refusalCodes, sharedCodes } from "../experiments/model/remark_codes.ts";
import { ofCapacity } from "../experiments/report/doubt_rows/capacity.ts";
import { canChangeAnswer } from "../experiments/report/doubts.ts";

export const capacityFile = new URL("../docs/capacity.md", import.meta.url);

const marker = "<!-- deno task gen writes the rest of this page. -->";

/** The rows of these codes are worded for experiments too. */
const sharedMeanings: Record<typeof sharedCodes[number], string> = {
  "dump-lacks-pods": "The dump may lack pods.",
  "dump-incomplete": "A kind that pods depend on could not be listed, or the source has none, as with support bundles.",
  "recovery-unchecked": "The application has unready pods, whose recovery is not checked.",
};

/** Returns the page with the present list. */
export function withCodes(page: string): string {
  const doubts = [
    ...Object.entries(ofCapacity).map(([code, { meaning }]) => [code, meaning] as const),
    ...sharedCodes.map((code) => [code, sharedMeanings[code]] as const),
  ];
  const { open = [], harmless = [] } = Object.groupBy(doubts, ([code]) => canChangeAnswer(code) ? "open" : "harmless");
  const sections = {
    "Codes that give `does not fit`": Object.entries(refusalCodes),
    "Codes that give `unknown`": open,
    "Codes that leave a fit as it is": harmless,
  };
  const lists = Object.entries(sections).map(([heading, rows]) =>
    `### ${heading}\n\n${rows.map(([code, meaning]) => `- \`${code}\`: ${meaning}\n`).join("")}`
  );
  return [`${page.slice(0, page.indexOf(marker))}${marker}\n`, ...lists].join("\n");
}

if (import.meta.main) await Deno.writeTextFile(capacityFile, withCodes(await Deno.readTextFile(capacityFile)));
