import assert from "node:assert/strict";
import { engineFlags } from "./engine_flags.ts";

Deno.test("`deno task cluster` passes the same V8 flags as the component processes, so that they share compiled code", async () => {
  const { tasks } = JSON.parse(await Deno.readTextFile(new URL("../../deno.json", import.meta.url)));
  assert.ok(tasks.cluster.command.split(" ").includes(engineFlags), tasks.cluster.command);
});
