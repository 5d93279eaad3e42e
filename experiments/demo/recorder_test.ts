import assert from "node:assert/strict";
import { confinedTest, ScratchHome } from "../../cluster/testing.ts";
import { recordInto } from "./recorder.ts";

confinedTest("a recorder has written its events when it is disposed of, or reports that it could not", async () => {
  using home = new ScratchHome({});
  const file = `${home.path}/timeline.csv`;
  const event = { atMs: 1.6, event: "fault", object: "node/a", cause: "" } as const;
  {
    await using recorder = await recordInto(home.path);
    recorder.event(event);
  }
  assert.match(await Deno.readTextFile(file), /\n1,2,fault,node\/a\n$/);
  const failing = await recordInto(home.path);
  await Deno.remove(file);
  await Deno.mkdir(file);
  failing.event(event);
  await assert.rejects(async () => await failing[Symbol.asyncDispose](), /Cannot/);
});
