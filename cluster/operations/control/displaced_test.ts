import assert from "node:assert/strict";
import { parseSpec } from "../../directory/spec_file.ts";
import { ScratchHome, specText } from "../../testing.ts";
import { directoryProblemOf } from "./displaced.ts";

Deno.test("directoryProblemOf() reports a deleted cluster directory, but not one whose cluster.json is only unreadable", async () => {
  // A directory in the spec's place is unreadable for root too.
  using home = new ScratchHome({ "a/cluster.json/file": "" });
  const directory = `${home.path}/a`;
  const spec = parseSpec(specText("a"), "cluster.json");
  const running = [{ directory, namedDirectory: directory, network: "", spec, ca: "", processes: [] }];
  assert.equal(directoryProblemOf("a", running), null);
  await Deno.remove(directory, { recursive: true });
  assert.match(directoryProblemOf("a", running)?.cause ?? "", /was deleted/);
});
