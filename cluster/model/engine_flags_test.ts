import assert from "node:assert/strict";
import { engineFlags } from "./engine_flags.ts";

Deno.test("the `cluster` task uses the same engine flags as the processes that share its compiled modules", async () => {
  const { tasks } = JSON.parse(await Deno.readTextFile(new URL("../../deno.json", import.meta.url)));
  assert.ok(tasks.cluster.command.split(" ").includes(engineFlags), tasks.cluster.command);
});
