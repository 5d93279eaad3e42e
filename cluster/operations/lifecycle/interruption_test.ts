import assert from "node:assert/strict";
import { utf8 } from "../../../base/bytes.ts";
import type { Disk, Platform } from "../../../platform/mod.ts";
import { createWorld } from "../../../platform/sim/mod.ts";
import {
  changeSpec,
  clusterPaths,
  dataDirectory,
  directoryState,
  homeDirectory,
  writeCreationProgress,
} from "../../directory/mod.ts";
import { readTextIfPresent } from "../../system/mod.ts";
import { specText } from "../../testing.ts";
import { claimDirectory, markRemoved, removeDirectory } from "../control/claim.ts";
import { killAtEachStep, makeDurable } from "../control/testing.ts";
import {
  commitStaging,
  createStagingDirectory,
  finishDataSwap,
  isRestoreUnfinished,
  removeRestoreLeftovers,
  revertDataSwap,
} from "./exchange.ts";

const root = dataDirectory("a");
const files = [clusterPaths.spec, "pki/sa.key", "volumes/v/file", "data/store-0/wal"];
const quietly = { waitMs: 0, onProgress() {} };

async function fill(disk: Disk, directory: string, clusterId: string): Promise<void> {
  for (const file of files) {
    await makeDurable(disk, `${directory}/${file}`.replace(/\/[^/]*$/, ""));
    await disk.writeFileAtomic(`${directory}/${file}`, utf8(specText("a", { clusterId })));
  }
}

/** Returns the one cluster that all files are of. */
async function clusterIn(disk: Disk, directory: string): Promise<string> {
  const ids = new Set<string>();
  for (const file of files) {
    ids.add(JSON.parse(await readTextIfPresent(`${directory}/${file}`, disk) ?? "{}").clusterId);
  }
  assert.ok(ids.size === 1, `the files are of ${[...ids].map(String)}`);
  return String([...ids][0]);
}

async function stage(platform: Platform): Promise<void> {
  await fill(platform.disk, root, "old");
  await fill(platform.disk, await createStagingDirectory("a", platform), "new");
}

Deno.test("a restore killed at any step leaves all old or all new data, and keeps the old data until the cluster starts", () =>
  killAtEachStep({
    prepare: stage,
    act: (platform) => commitStaging("a", platform),
    async check(platform, hasFinished) {
      await finishDataSwap("a", platform);
      if (await clusterIn(platform.disk, root) === "old") return assert.ok(!hasFinished);
      assert.equal(await clusterIn(platform.disk, `${root}/${clusterPaths.restore}/outgoing`), "old");
    },
  }));

Deno.test("a finished restore registers the restored cluster's subnet, so that no new cluster claims it", async () => {
  const world = createWorld({ seed: 1 });
  const { platform } = world.host("host");
  await world.complete(
    stage(platform).then(() => commitStaging("a", platform)).then(() => finishDataSwap("a", platform)),
  );
  const registry = await world.complete(readTextIfPresent(`${homeDirectory()}/slices.json`, platform.disk));
  assert.deepEqual(JSON.parse(registry ?? "{}"), { a: 64 });
});

Deno.test("a restore's rollback killed at any step leaves all old data or all new data", () =>
  killAtEachStep({
    prepare: (platform) => stage(platform).then(() => commitStaging("a", platform)),
    act: (platform) => revertDataSwap("a", platform),
    async check(platform, hasFinished) {
      await finishDataSwap("a", platform);
      if (await clusterIn(platform.disk, root) === "old") return;
      assert.ok(!hasFinished);
      assert.equal(await clusterIn(platform.disk, `${root}/${clusterPaths.restore}/outgoing`), "old");
    },
  }));

Deno.test("an interrupted restore stays unfinished after its repetition has been rolled back", async () => {
  const world = createWorld({ seed: 1 });
  const { platform } = world.host("host");
  async function restoreTwice(): Promise<boolean> {
    await stage(platform);
    await commitStaging("a", platform);
    await fill(platform.disk, await createStagingDirectory("a", platform), "new");
    await commitStaging("a", platform);
    await revertDataSwap("a", platform);
    return await isRestoreUnfinished("a", platform.disk);
  }
  assert.ok(await world.complete(restoreTwice()), "the next start would delete the old data without a warning");
});

Deno.test("a restore's clean-up killed at any step leaves the restored data intact", () =>
  killAtEachStep({
    prepare: (platform) => stage(platform).then(() => commitStaging("a", platform)),
    act: (platform) => removeRestoreLeftovers("a", quietly, platform),
    async check(platform) {
      await finishDataSwap("a", platform);
      assert.equal(await clusterIn(platform.disk, root), "new");
    },
  }));

Deno.test("a cluster removal killed at any step leaves the whole cluster, or leftovers that the next command cleans up", () =>
  killAtEachStep({
    prepare: ({ disk }) => fill(disk, root, "old"),
    act: (platform) => markRemoved("a", platform.disk).then(() => removeDirectory("a", platform)),
    async check(platform, hasFinished) {
      if (hasFinished) assert.equal(await directoryState("a", platform.disk), "absent");
      if (await directoryState("a", platform.disk) !== "cluster") {
        using _lock = await claimDirectory("a", async () => {}, platform);
        assert.deepEqual(await platform.disk.list(root), [clusterPaths.creation, clusterPaths.lifecycleLock]);
      } else assert.equal(await clusterIn(platform.disk, root), "old");
    },
  }));

Deno.test("a cluster creation killed at any step leaves a cluster that can be started, or leftovers that up cleans up", () =>
  killAtEachStep({
    async act(platform) {
      using _lock = await claimDirectory("a", async () => {}, platform);
      await fill(platform.disk, root, "new");
      await writeCreationProgress("a", { step: "start", nodes: [], objects: [] }, platform.disk);
    },
    async check(platform, hasFinished) {
      if (await directoryState("a", platform.disk) !== "cluster") {
        assert.ok(!hasFinished);
        using _lock = await claimDirectory("a", async () => {}, platform);
      } else assert.equal(await clusterIn(platform.disk, root), "new");
    },
  }));

Deno.test("an update of cluster.json killed at any step leaves the old or the new content, and does not block the next update", () =>
  killAtEachStep({
    prepare: ({ disk }) => fill(disk, root, "old"),
    act: async (platform) => void await changeSpec(root, (spec) => ({ ...spec, workers: 2 }), platform),
    async check(platform, hasFinished) {
      const { workers } = await changeSpec(root, (spec) => spec, platform);
      assert.ok(workers === 2 || (workers === 1 && !hasFinished));
    },
  }));
