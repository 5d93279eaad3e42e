import assert from "node:assert/strict";
import { defaultCluster } from "../../engine/experiment_file/read.ts";
import { virtualSubject } from "../../engine/subjects/virtual.ts";
import { TestConsole } from "./testing.ts";

Deno.test("heal and resume say what they have ended, or why nothing has changed", async () => {
  const { request } = await defaultCluster();
  await using subject = await virtualSubject({ ...request, workers: 2 }, [], 1, { isAbridged: true });
  using shell = new TestConsole(subject);
  const answers: [string, RegExp][] = [
    ["status", /^nothing is broken$/],
    ["heal", /^nothing was broken$/],
    ["resume", /^nothing was paused$/],
    ["pause", /missing required argument 'target'/],
    ["partition", /missing required argument 'side'/],
    ["pause worker-1 --for soon", /argument 'soon' is invalid/],
    ["pause worker-1 --for 30s", /\nit lasts 30 s, unless sauropod chaos heal ends it$/],
    ["resume worker-2", /^worker-2 was not paused by itself$/],
    ["heal worker-2", /^no fault was aimed at worker-2\nstill broken: /],
    ["resume worker-1,worker-2", /^resumed worker-1$/],
  ];
  for (const [line, expected] of answers) {
    assert.match((await subject.drive(() => shell.run(`chaos ${line}`))).text, expected);
  }
});
