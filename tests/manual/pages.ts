/** Reads the pages of the manual, and the commands that they show. */
import { defaultTextWidth } from "../../experiments/report/text.ts";

const docs = new URL("../../docs/", import.meta.url);

/** A command of a console block, with the lines that the page shows below it. */
export interface Step {
  readonly command: string;
  readonly shown: readonly string[];
}

/** Returns the pages of a folder, without its index. The folder ends in a slash, and all names are relative to docs/. */
export function pageNames(folder = ""): string[] {
  return [...Deno.readDirSync(new URL(folder, docs))]
    .filter(({ name }) => name.endsWith(".md") && name !== "README.md")
    .map(({ name }) => folder + name).sort();
}

/** @param name relative to docs/ */
export function readPage(name: string): string {
  return Deno.readTextFileSync(new URL(name, docs));
}

/** The README runs the CLI in a clone by this command, for which the other pages write `sauropod`. */
const cliInClone = /^npx -y deno@[\d.]+ task cluster\b/;

/** Returns the steps of each console block. A prompt may begin with the letter of a machine, as in `b $`. */
export function consoleBlocks(name: string): Step[][] {
  return [...readPage(name).matchAll(/^```console\n([^]*?)^```/gm)].map(([, block = ""]) =>
    block.split(/^(?:[a-z] )?\$ /m).slice(1).map((step) => {
      const [command = "", ...shown] = step.trimEnd().split("\n");
      return { command: command.replace(cliInClone, "sauropod"), shown };
    })
  );
}

/** These pages show whole reports, whose measured figures and generated names change with any change of the cluster. */
const pagesWithReports: readonly string[] = [
  "control-plane-tutorial.md",
  "failover-tutorial.md",
  "survey-tutorial.md",
  "operator-tutorial.md",
];

/** Removes measured figures, generated names and the alignment of columns. Settings such as `50s` stay. */
function withoutFigures(text: string): string {
  return text.replace(/-[a-z\d]{8,10}-[a-z\d]{5}\b/g, "").replace(/[-+]?\b\d+(\.\d+)?( (ms|s|%))?(?!\w|\.\d)/g, "")
    .replace(/ +/g, " ").replace(/^ | $/gm, "");
}

/** A sentence that a page shows on one line, as a wide terminal does, may be wrapped into this many in a pipe. */
const wrappedLinesMax = 4;

/** Whether a command's output has a line that a page shows, in which `...` stands for any text. */
export function isPrinted(line: string, output: string, page: string): boolean {
  const compared = pagesWithReports.includes(page) ? withoutFigures : (text: string) => text;
  const pattern = new RegExp(compared(line).split(/ ?\.\.\. ?/).map(RegExp.escape).join(".*"));
  const lines = output.split("\n");
  return lines.some((_, i) => pattern.test(compared(unwrappedAt(lines, i))));
}

/** Returns a line with those that may continue it. A line continues only if the next word did not fit, and is no row of a table. */
function unwrappedAt(lines: readonly string[], first: number): string {
  let text = lines[first] ?? "";
  for (let i = first; i < first + wrappedLinesMax - 1; i++) {
    const line = lines[i] ?? "";
    const next = lines[i + 1]?.trim() ?? "";
    const [word = ""] = /^(`[^`]*`|\S)+/.exec(next) ?? [];
    if (word === "" || `${line} ${word}`.length <= defaultTextWidth || /\S {2,}\S/.test(next)) break;
    text += ` ${next}`;
  }
  return text;
}
