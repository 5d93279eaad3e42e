import assert from "node:assert/strict";
import { cliPlatform } from "../host/access/mod.ts";
import { defaultWaitMs, setCommandWait } from "../system/mod.ts";
import { ScratchHome, specText } from "../testing.ts";
import { directoryState, lockLifecycle, readCreationProgress, writeCreationProgress } from "./state.ts";

Deno.test("lockLifecycle() returns a lock marked stale, and recreates no file, if the cluster was removed during the wait", async () => {
  for (const [removed, left] of [["a", {}], ["a/lifecycle.lock", { "a/cluster.json": specText("a") }]] as const) {
    using home = new ScratchHome({ "a/cluster.json": specText("a") });
    const platform = cliPlatform();
    using _held = await lockLifecycle("a", platform);
    const sleep = () => Deno.remove(`${home.path}/${removed}`, { recursive: true });
    using lock = await lockLifecycle("a", { ...platform, timers: { ...platform.timers, sleep } });
    assert.equal(await lock.isCurrent(), false);
    assert.deepEqual(home.files(), left);
  }
});

Deno.test("directoryState() finds no cluster below a file", async () => {
  using home = new ScratchHome({ file: "" });
  Deno.env.set("SAUROPOD_HOME", `${home.path}/file`);
  assert.equal(await directoryState("a", cliPlatform().disk), "absent");
});

Deno.test("writeCreationProgress() keeps the 64-bit integers of the manifests", async () => {
  using _home = new ScratchHome({ "a/cluster.json": specText("a") });
  const object = { apiVersion: "a.example/v1", kind: "Wheel", max: 2n ** 63n - 1n };
  const creation = { step: "start", nodes: [], objects: [{ object, file: "a.yaml" }] } as const;
  await writeCreationProgress("a", creation, cliPlatform().disk);
  assert.deepEqual(await readCreationProgress("a", cliPlatform().disk), creation);
});

Deno.test("a command waits for another one's lock no longer than its --wait", async () => {
  using _home = new ScratchHome({ "a/cluster.json": specText("a") });
  using _lock = await lockLifecycle("a", cliPlatform());
  setCommandWait(100);
  try {
    await assert.rejects(lockLifecycle("a", cliPlatform()), /Timed out after 0 s waiting for another command/);
  } finally {
    setCommandWait(defaultWaitMs);
  }
});
