import assert from "node:assert/strict";
import { differencesOf } from "./compare.ts";
import { recordingOf } from "./recording.ts";

type Render = (value: number, sentence: string) => string;

function rowsOf<T>(length: number, last: T, other: T): T[] {
  return [...Array.from({ length: length - 1 }, () => other), last];
}

const files: readonly (readonly [name: string, what: string, render: Render])[] = [
  ["report.json", "a field", (pods, summary) => JSON.stringify({ capacity: [{ pods, summary }] })],
  [
    "report.json",
    "the end of a long list",
    (pods, reason) => JSON.stringify({ all: rowsOf(99, { pods, reason }, { pods: 0, reason: "Full." }) }),
  ],
  ["report.json", "a patch", (pods, comment) => JSON.stringify({ patch: { text: `# ${comment}\npods: ${pods}\n` } })],
  ["report.sarif", "a result", (ruleIndex, text) => JSON.stringify({ ruleIndex, message: { text } })],
  ["pods.csv", "the last row", (pods, why) => ["pods,reason", ...rowsOf(99, `${pods},"${why}"`, "0,")].join("\n")],
  ["junit.xml", "a case", (run, why) => `<testcase name="${run}"><failure message="${why}">${why}</failure>`],
  ["patch.yaml", "a line", (pods, comment) => `# ${comment}\npods: ${pods}\n`],
];

for (const [name, what, render] of files) {
  Deno.test(`recordingOf() keeps the values and the wording of ${what} of ${name} apart`, () => {
    const recording = (text: string) => recordingOf([], { exitCode: 0, texts: new Map([[name, text]]) });
    const changedBy = (text: string) =>
      differencesOf(recording(render(1, "It fits.")), recording(text)).map(({ part }) => part);
    assert.deepEqual(changedBy(render(1, "It fits.")), []);
    assert.deepEqual(changedBy(render(1, "Yes, it has room.")), ["text"]);
    assert.equal(changedBy(render(2, "It fits."))[0], "data");
  });
}
