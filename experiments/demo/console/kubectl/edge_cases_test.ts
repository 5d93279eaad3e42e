/**
 * The transcript has what kubectl 1.35 printed on both streams for these lines, against the same simulated cluster.
 * They are the mistakes and limits that the generator of tests/demo_judge/commands does not draw.
 */
import assert from "node:assert/strict";
import { defaultCluster } from "../../../engine/experiment_file/read.ts";
import { virtualSubject } from "../../../engine/subjects/virtual.ts";
import { TestConsole } from "../testing.ts";

Deno.test("the console answers rare mistakes and limits as the real kubectl did", async () => {
  const transcript = await Deno.readTextFile(new URL("testdata/edge_cases.txt", import.meta.url));
  const { request } = await defaultCluster();
  await using subject = await virtualSubject({ ...request, workers: 2 }, [], 1, { isAbridged: true });
  using shell = new TestConsole(subject);
  shell.files.set("a.txt", "text\n").set("a.env", "# comment\nA=1\n\nB=\n");
  let ours = "";
  for (const [, line = ""] of transcript.matchAll(/^\$ (.*)/gm)) {
    const { code, text } = await subject.drive(() => shell.run(line));
    ours += `$ ${line}\n${text && `${text}\n`}${code === 0 ? "" : `exit ${code}\n`}`;
  }
  assert.equal(ours, transcript);
});
