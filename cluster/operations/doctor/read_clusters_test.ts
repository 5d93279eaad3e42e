import assert from "node:assert/strict";
import { incompleteHint, requireSpec } from "../../directory/mod.ts";
import { cliPlatform } from "../../host/access/mod.ts";
import { ScratchHome, specText } from "../../testing.ts";
import { readClusterFacts } from "./read_clusters.ts";

Deno.test("doctor reports a cluster directory left by an interrupted creation or removal as incomplete", async () => {
  using _home = new ScratchHome({
    "a/creation.json": '{"step":"prepare"}',
    "b/cluster.json.removed": specText("b"),
  });
  assert.deepEqual((await readClusterFacts(cliPlatform())).map(({ state }) => state), ["incomplete", "incomplete"]);
  for (const name of ["a", "b"]) await assert.rejects(requireSpec(name), { hint: incompleteHint(name) });
});
