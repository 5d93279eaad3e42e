import assert from "node:assert/strict";
import { engineFlags } from "./engine_flags.ts";

Deno.test("`deno task cluster` and `deno task bench` pass the same V8 flags as the component processes, so that they share compiled code", async () => {
  const { tasks } = JSON.parse(await Deno.readTextFile(new URL("../../deno.json", import.meta.url)));
  for (const { command } of [tasks.cluster, tasks.bench]) assert.ok(command.split(" ").includes(engineFlags), command);
});
