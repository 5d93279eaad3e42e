import assert from "node:assert/strict";
import { nameOf } from "../objects/objects.ts";
import { sceneOf } from "./scene.ts";
import { app, inputOf } from "./testing.ts";

Deno.test("once manifests are installed, a scene drops the dump's pods that have an owner", async () => {
  const input = await inputOf([app({ on: ["n0"] }), app({ kind: "Pod", name: "bare", on: ["n0"] })]);
  for (const [isRunning, owned] of [[true, ["pod/web-0"]], [false, []]] as const) {
    const { podsAndTemplates } = sceneOf({ ...input, isRunning }, [], () => []);
    assert.deepEqual(podsAndTemplates.select("default", {}).map(nameOf).sort(), [
      "deployment/web",
      "pod/bare-0",
      ...owned,
    ]);
  }
});
