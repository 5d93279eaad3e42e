/** Types a fixed sample of the judge's lines at a cluster in virtual time, so that kubectl's answers can be recorded. */
import { unifiedDiff } from "../../../api/unified_diff.ts";
import { defaultCluster } from "../../../experiments/engine/experiment_file/read.ts";
import type { Subject } from "../../../experiments/engine/subjects/subject.ts";
import { virtualSubject } from "../../../experiments/engine/subjects/virtual.ts";
import { Choices } from "./choices.ts";
import { comparableObjectsIn, comparableResult, type Result } from "./comparable.ts";
import { changes, files, readings } from "./fixed.ts";
import { changingForms, describedKinds, generateLine, readingForms } from "./grammar.ts";
import { generateFiles } from "./objects.ts";

export const transcriptFile = new URL("testdata/transcript.txt", import.meta.url);

export interface Kubectl {
  writeFile(name: string, text: string): void;
  run(line: string): Promise<Result>;
}

const linesPerForm = 5;
/** These need a stream, a kubeconfig or a binary file, or print whole schemas. Only the live judge runs them. */
const liveOnly =
  /^(~|wait|exec .*gone --|config|cluster-info|api-|explain|drain .*--ignore-daemonsets|rollout status|delete -f app)|raw\.bin|marked\.txt/;

export async function transcriptSubject(): Promise<Subject> {
  return await virtualSubject({ ...(await defaultCluster()).request, workers: 2 }, [], 1, { isAbridged: true });
}

/** Returns an entry for each line, and one with the changes of the objects after the lines of each form. */
export async function transcriptOf(subject: Subject, kubectl: Kubectl): Promise<string[]> {
  const entries: string[] = [];
  const choices = new Choices(1);
  const linesOf = (form: string) => new Set(Array.from({ length: linesPerForm }, () => generateLine(form, choices)));
  const readObjects = async () => (await subject.drive(() => comparableObjectsIn(subject, "default"))).split("\n");
  async function type(lines: Iterable<string>, restMs = 0): Promise<void> {
    for (const line of [...lines].filter((each) => !liveOnly.test(each))) {
      entries.push(`$ kubectl ${line}\n${withoutTimes(comparableResult(line, await kubectl.run(line), true))}`);
      if (restMs > 0) await subject.drive(() => subject.platform.timers.sleep(restMs));
    }
  }

  for (const [name, text] of files) kubectl.writeFile(name, text);
  await type(["apply -f app.yaml"], 10_000);
  await type(readings.trim().split("\n"));
  await type(changes.trim().split("\n"), 5_000);
  await type(["delete -f=app.yaml -f bare.yaml --ignore-not-found --wait=false"], 40_000);
  for (const [name, text] of generateFiles(choices)) kubectl.writeFile(name, text);
  await type(["apply -f volume.yaml -f all.yaml"], 30_000);
  await type(describedKinds.map((kind) => `describe ${kind} --show-events=false`));
  for (const form of readingForms) await type(linesOf(form));
  let before = await readObjects();
  for (const form of changingForms) {
    await type(linesOf(form), 500);
    const after = await readObjects();
    entries.push(`$ # The objects have changed as follows.\n${unifiedDiff(before, after).replace(/^@@.*/gm, "@@")}\n`);
    before = after;
  }
  return entries;
}

/** The real kubectl counts ages by the real clock, which also changes the widths of their columns. */
function withoutTimes(text: string): string {
  return text.replace(/\w{3}, \d\d \w{3} 2\d{3} [\d:]+ \+0000/g, "TIME")
    .replace(/(?<=^| {2})((\d+[ydh])+|<invalid>)( \(x\d+ over \S+\))?( {2,}|$)/gm, "AGE  ")
    .replace(/^(LAST SEEN| {2}Type +Reason +Age| {2}---- +------ +----) +/gm, "$1  ")
    .replace(/(^( {2}|AGE +)(Normal|Warning) .*\n)+/gm, (block) => block.split(/(?<=\n)/).sort().join(""))
    .replace(/ +$/gm, "")
    .replace(/\n+stderr:\n+$/, "\n");
}
