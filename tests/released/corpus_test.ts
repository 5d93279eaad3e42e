import assert from "node:assert/strict";
import { isAccepted } from "../manual/calls.ts";
import { differencesOf, readCorpus } from "./corpus.ts";
import { releases } from "./scenarios.ts";

const corpus = readCorpus();

Deno.test("the CLI's parser accepts every command that the manual of a released commit shows", async () => {
  assert.deepEqual([...new Set(corpus.scenarios.map(({ release }) => release))], releases);
  const refused: string[] = [];
  for (const args of corpus.documented) if (!await isAccepted(args)) refused.push(args.join(" "));
  assert.deepEqual(refused, []);
});

Deno.test("differencesOf() reports another exit code and a lost field, but no new field", () => {
  const scenario = {
    release: "r",
    isVirtual: true,
    commands: [["a"], ["b"], ["c"]],
    outcomes: [[0, 0], [0, 0], [0, 0]] as const,
  };
  const outcomes = [
    { exitCode: 2, fields: ["x", "y"], stderr: "why" },
    { exitCode: 0, fields: ["x"], stderr: "" },
    { exitCode: 0, fields: ["x", "y", "z"], stderr: "" },
  ];
  assert.deepEqual(differencesOf({ ...corpus, fieldLists: [["x", "y"]] }, scenario, outcomes), [
    "r: a: exits with 2 instead of 0: why",
    "r: b: lacks y",
  ]);
});
