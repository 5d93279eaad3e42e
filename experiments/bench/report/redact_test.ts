import assert from "node:assert/strict";
import { contendersOf } from "../choose_contenders.ts";
import { publishedContenders } from "./redact.ts";

Deno.test("publishedContenders() keeps no password of a command, a plug-in or an extender, and keeps the names", async () => {
  const schedulerCommand = ["TOKEN=marker A='x marker' bin/volcano", "kube-scheduler --token marker", "A=marker"];
  const profile = {
    schedulerName: "a",
    userPlugins: [{ name: "p", module: "p.ts", args: { key: "marker", weight: "2" } }],
    extenders: [{ urlPrefix: "https://user:marker@a.example/marker", tlsConfig: { key: "marker" } }],
  };
  const commands = await contendersOf({ virtual: false, schedulerCommand }, undefined, []);
  const published = publishedContenders([...commands, { name: "file", profiles: [profile] }]);
  assert.doesNotMatch(JSON.stringify(published), /marker/);
  assert.deepEqual(published.map(({ name }) => name), ["volcano", "kube-scheduler", "scheduler", "file"]);
  assert.equal(published[3]?.profiles?.[0]?.userPlugins?.[0]?.args["weight"], "2");
});
