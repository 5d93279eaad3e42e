/** Writes docs/codes.md from the table of doubts. */
import { doubtGroups } from "../experiments/report/doubts.ts";
import type { DoubtRows } from "../experiments/report/doubt_rows/row.ts";

export const codesFile = new URL("../docs/codes.md", import.meta.url);

const opening = `# The codes of doubts

<!-- \`deno task gen\` writes this page from experiments/report/doubt_rows. -->

Exit code 0 means that nothing known speaks against the answer. Whatever \`chaos run\`, \`chaos survey\` or \`bench\` leaves out, assumes or doubts has a code.
If a doubt can change the answer, and touches a figure that is judged, the command exits with 4 until you accept its code: by \`--accept CODE\`,
or by \`accept: [CODE]\` in an experiment file. Accepting a code never turns a failure into a pass.`;

function sectionOf([title, rows]: readonly [string, DoubtRows]): string {
  const sorted = Object.entries(rows).toSorted(([a], [b]) => a.localeCompare(b, "en"));
  const lines = sorted.map(([code, { meaning, harmless }]) =>
    `| \`${code}\` | ${meaning} | ${harmless === undefined ? "yes" : `no. ${harmless}`} |`
  );
  return [`## ${title}`, "", "| code | meaning | can it change the answer? |", "|---|---|---|", ...lines].join("\n");
}

export function codesPage(): string {
  return [opening, ...Object.entries(doubtGroups).map(sectionOf)].join("\n\n") + "\n";
}

if (import.meta.main) await Deno.writeTextFile(codesFile, codesPage());
