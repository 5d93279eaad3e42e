import assert from "node:assert/strict";
import { clusterPaths, parseSpec } from "../cluster/directory/mod.ts";
import { ScratchHome, specText } from "../cluster/testing.ts";
import { followLogs } from "./logs.ts";

Deno.test("followLogs() returns each complete line once, and starts over when the log is truncated", async () => {
  const file = `a/${clusterPaths.logs}/supervisor.log`;
  using home = new ScratchHome({ [file]: "one\ntw" });
  const next = followLogs(parseSpec(specText("a"), ""), ["supervisor"]);
  assert.deepEqual(await next(), [["supervisor", ["one"]]]);
  assert.deepEqual(await next(), [["supervisor", []]]);
  await Deno.writeTextFile(`${home.path}/${file}`, "o\nthree\n", { append: true });
  assert.deepEqual(await next(), [["supervisor", ["two", "three"]]]);
  await Deno.writeTextFile(`${home.path}/${file}`, "new\n");
  assert.deepEqual(await next(), [["supervisor", ["new"]]]);
});
