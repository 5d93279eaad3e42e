/** Compares the whole outputs of the virtual commands with their recordings. tests/README.md describes the method. */
import { dirname } from "node:path";
import { CommandLine } from "../kit/task.ts";
import { allCases } from "./cases.ts";
import { differencesOf, differenceText, readRecording, writeRecording } from "./compare.ts";
import { isQuick } from "./quick_cases.ts";
import { recordingOf } from "./recording.ts";
import { type Output, outputOf } from "./run.ts";

const usage = `deno task recorded [WORD...] [--quick] [--record] [--keep DIR]
  WORD      only the cases that have one of the words in their name
  --quick   only the cases of deno task test
  --record  rewrite the recordings that differ
  --keep    write each case's input and whole output into DIR/NAME, to see what is behind a digest`;

async function keep(directory: string, { texts }: Output): Promise<void> {
  for (const [name, text] of texts) {
    await Deno.mkdir(dirname(`${directory}/${name}`), { recursive: true });
    await Deno.writeTextFile(`${directory}/${name}`, text);
  }
}

const commandLine = new CommandLine(usage);
const { values, positionals: words } = commandLine.flagsAndWords({
  quick: { type: "boolean" },
  record: { type: "boolean" },
  keep: { type: "string" },
});
const offered = allCases().filter((each) => !values.quick || isQuick(each));
const unknownWord = words.find((word) => !offered.some(({ name }) => name.includes(word)));
if (unknownWord !== undefined) commandLine.refuse(`No case has "${unknownWord}" in its name.`);
const cases = offered.filter(({ name }) => words.length === 0 || words.some((word) => name.includes(word)));
let otherData = 0;
let otherText = 0;
for (const each of cases) {
  const output = await outputOf(each);
  if (values.keep !== undefined) {
    await keep(`${values.keep}/${each.name}/out`, output);
    await each.writeInput(`${values.keep}/${each.name}`);
  }
  const recording = recordingOf(each.args, output);
  const differences = differencesOf(readRecording(each.name), recording);
  if (differences.length === 0) continue;
  if (differences.some(({ part }) => part === "data")) otherData++;
  else otherText++;
  if (values.record) {
    writeRecording(each.name, recording);
    console.log(`recorded ${each.name}: ${differences.map(({ part }) => part).join(" and ")}`);
  } else for (const difference of differences) console.log(differenceText(each.name, difference));
}
const same = cases.length - otherData - otherText;
console.log(`${cases.length} cases: ${same} the same, ${otherText} with other text only, ${otherData} with other data`);
Deno.exit(same === cases.length || values.record ? 0 : 1);
