import assert from "node:assert/strict";
import { engineFlags } from "./engine_flags.ts";

Deno.test("the task cluster starts its engine as the processes that it shares compiled modules with", async () => {
  const { tasks } = JSON.parse(await Deno.readTextFile(new URL("../../deno.json", import.meta.url)));
  assert.ok(tasks.cluster.command.split(" ").includes(engineFlags), tasks.cluster.command);
});
