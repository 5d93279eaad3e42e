/** Kills the operations on a cluster's directory at each of their steps on a simulated disk, with and without a power loss. */
import assert from "node:assert/strict";
import { utf8 } from "../../../base/bytes.ts";
import { textIfPresent } from "../../../platform/files.ts";
import type { Disk, Platform } from "../../../platform/mod.ts";
import { createWorld } from "../../../platform/sim/mod.ts";
import { dataDirectory, directoryState, layout, writeCreation } from "../../directory/mod.ts";
import { specText } from "../../testing.ts";
import { claimDirectory, markRemoved, removeDirectory } from "../control/claim.ts";
import { commitStaging, discardRestore, finishExchange, makeStaging, revertExchange } from "./exchange.ts";

const root = dataDirectory("a");
const files = [layout.spec, "pki/sa.key", "volumes/v/file", "data/store-0/wal"];
const quietly = { waitMs: 0, onProgress() {} };

interface Scenario {
  readonly prepare?: (platform: Platform) => Promise<void>;
  readonly act: (platform: Platform) => Promise<void>;
  /** Runs in a new process after the kill. */
  readonly check: (platform: Platform, hasFinished: boolean) => Promise<void>;
}

/** Seed 0 kills the process alone. The others cut the power, and decide which unsynced changes survive. */
async function killAtEachStep({ prepare, act, check }: Scenario): Promise<void> {
  for (let seed = 0; seed < 12; seed++) {
    for (let steps = 1, hasFinished = false; !hasFinished; steps++) {
      const world = createWorld({ seed });
      const host = world.host("host");
      const withoutRegister = (platform: Platform) => ({ ...platform, recordSlice: async () => {} });
      await world.complete(makeDurable(host.platform.disk, root.slice(0, -"/a".length)));
      if (prepare !== undefined) await world.complete(prepare(withoutRegister(host.platform)));
      const last = world.executed + steps;
      const acting = act(withoutRegister(host.platform)).finally(() => hasFinished = true);
      await world.runUntil(() => hasFinished || world.executed >= last, Infinity);
      if (hasFinished) await acting;
      host.crash({ keepDisk: seed === 0 });
      await world.complete(check(withoutRegister(host.restart()), hasFinished)).catch((cause) => {
        throw new Error(`seed ${seed}, killed after ${steps} steps`, { cause });
      });
    }
  }
}

async function makeDurable(disk: Disk, directory: string): Promise<void> {
  await disk.mkdir(directory);
  for (let path = directory; path !== ""; path = path.replace(/\/[^/]*$/, "")) await disk.syncDirectory(path);
  await disk.syncDirectory("/");
}

async function fill(disk: Disk, directory: string, clusterId: string): Promise<void> {
  for (const file of files) {
    await makeDurable(disk, `${directory}/${file}`.replace(/\/[^/]*$/, ""));
    await disk.writeFileAtomic(`${directory}/${file}`, utf8(specText("a", { clusterId })));
  }
}

/** Returns the one cluster that all files are of. */
async function clusterIn(disk: Disk, directory: string): Promise<string> {
  const ids = new Set<string>();
  for (const file of files) ids.add(JSON.parse(await textIfPresent(disk, `${directory}/${file}`) ?? "{}").clusterId);
  assert.ok(ids.size === 1, `the files are of ${[...ids].map(String)}`);
  return String([...ids][0]);
}

async function stage(platform: Platform): Promise<void> {
  await fill(platform.disk, root, "old");
  await fill(platform.disk, await makeStaging("a", platform), "new");
}

Deno.test("a killed restore leaves all old data or all new data, and keeps the old until the cluster has started", () =>
  killAtEachStep({
    prepare: stage,
    act: (platform) => commitStaging("a", platform),
    async check(platform, hasFinished) {
      await finishExchange("a", platform);
      if (await clusterIn(platform.disk, root) === "old") return assert.ok(!hasFinished);
      assert.equal(await clusterIn(platform.disk, `${root}/${layout.restore}/outgoing`), "old");
    },
  }));

Deno.test("a killed rollback of a restore leaves all old data or all new data", () =>
  killAtEachStep({
    prepare: (platform) => stage(platform).then(() => commitStaging("a", platform)),
    act: (platform) => revertExchange("a", platform),
    async check(platform, hasFinished) {
      await finishExchange("a", platform);
      if (await clusterIn(platform.disk, root) === "old") return;
      assert.ok(!hasFinished);
      assert.equal(await clusterIn(platform.disk, `${root}/${layout.restore}/outgoing`), "old");
    },
  }));

Deno.test("a killed clean-up after a restore leaves the new data", () =>
  killAtEachStep({
    prepare: (platform) => stage(platform).then(() => commitStaging("a", platform)),
    act: (platform) => discardRestore("a", quietly, platform),
    async check(platform) {
      await finishExchange("a", platform);
      assert.equal(await clusterIn(platform.disk, root), "new");
    },
  }));

Deno.test("a killed removal leaves the whole cluster, or remains that the next command may discard", () =>
  killAtEachStep({
    prepare: ({ disk }) => fill(disk, root, "old"),
    act: (platform) => markRemoved("a", platform.disk).then(() => removeDirectory("a", platform)),
    async check(platform) {
      if (await directoryState("a", platform.disk) !== "cluster") {
        using _lock = await claimDirectory("a", async () => {}, platform);
        assert.deepEqual(await platform.disk.list(root), [layout.creation, layout.lifecycleLock]);
      } else assert.equal(await clusterIn(platform.disk, root), "old");
    },
  }));

Deno.test("a killed creation leaves a cluster that start can finish, or remains that the next up may discard", () =>
  killAtEachStep({
    async act(platform) {
      using _lock = await claimDirectory("a", async () => {}, platform);
      await fill(platform.disk, root, "new");
      await writeCreation("a", { step: "start", nodes: [], objects: [] }, platform.disk);
    },
    async check(platform, hasFinished) {
      if (await directoryState("a", platform.disk) !== "cluster") {
        assert.ok(!hasFinished);
        using _lock = await claimDirectory("a", async () => {}, platform);
      } else assert.equal(await clusterIn(platform.disk, root), "new");
    },
  }));
