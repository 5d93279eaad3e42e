import assert from "node:assert/strict";
import { cliPlatform } from "../host/access/mod.ts";
import { defaultWaitMs, setCommandWait } from "../system/mod.ts";
import { ScratchHome, specText } from "../testing.ts";
import { directoryState, lockLifecycle, readCreationProgress, writeCreationProgress } from "./state.ts";

Deno.test("a command that waits for a cluster's lock notices that the cluster was removed meanwhile, and recreates no file", async () => {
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

Deno.test("a cluster is reported as absent when SAUROPOD_HOME is a regular file instead of a directory", async () => {
  using home = new ScratchHome({ file: "" });
  Deno.env.set("SAUROPOD_HOME", `${home.path}/file`);
  assert.equal(await directoryState("a", cliPlatform().disk), "absent");
});

Deno.test("64-bit integers in manifests stay exact in the file that lets an interrupted cluster creation resume", async () => {
  using _home = new ScratchHome({ "a/cluster.json": specText("a") });
  const object = { apiVersion: "a.example/v1", kind: "Wheel", max: 2n ** 63n - 1n };
  const creation = { step: "start", nodes: [], objects: [{ object, file: "a.yaml" }] } as const;
  await writeCreationProgress("a", creation, cliPlatform().disk);
  assert.deepEqual(await readCreationProgress("a", cliPlatform().disk), creation);
});

Deno.test("a CLI command times out after --wait while another command holds the cluster's lock", async () => {
  using _home = new ScratchHome({ "a/cluster.json": specText("a") });
  using _lock = await lockLifecycle("a", cliPlatform());
  setCommandWait(100);
  try {
    await assert.rejects(lockLifecycle("a", cliPlatform()), /Timed out after 0 s waiting for another command/);
  } finally {
    setCommandWait(defaultWaitMs);
  }
});
