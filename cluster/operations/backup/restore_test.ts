import assert from "node:assert/strict";
import type { Disk } from "../../../platform/mod.ts";
import { writeText } from "../../../platform/files.ts";
import { clusterPaths, writeCreationProgress } from "../../directory/mod.ts";
import { specOf, specText } from "../../testing.ts";
import { joinedWorker, operationTest } from "../testing.ts";
import { restoreCluster } from "./restore.ts";
import { createMissingVolumes, type RestoredStore } from "./restored_store.ts";

operationTest(
  "a restore refuses to replace its own file, another cluster, a worker, or an unfinished creation",
  {},
  async (cluster) => {
    const { directory, platform, home } = cluster;
    async function restore(path = `${home.path}/saved`): Promise<void> {
      await writeText(platform.disk, path, "");
      const manifest = { format: 1, savedAt: "", directory, images: [], withImages: false };
      const options = {
        name: "a",
        replace: false,
        waitMs: 0,
        onProgress() {},
        loadImages: () => assert.fail("unused"),
      };
      await restoreCluster({ path, manifest, spec: specOf({ clusterId: "saved" }) }, options, platform);
    }
    await assert.rejects(restore(`${directory}/saved`), /out of the cluster's directory/);
    await cluster.write(clusterPaths.lifecycleLock, "");
    const cases = [
      ["damaged", /no readable cluster.json/],
      [specText("a", joinedWorker), /has joined/],
      [specText("a"), /is not the one/],
    ] as const;
    for (const [text, message] of cases) {
      await cluster.write(clusterPaths.spec, text);
      await assert.rejects(restore(), message);
    }
    await writeCreationProgress("a", { step: "start", nodes: [], objects: [] }, platform.disk);
    await assert.rejects(restore(), /has not finished/);
  },
);

operationTest(
  "a restore creates this machine's missing volumes, and names up to five of each kind that lack data",
  {},
  async ({ spec, directory: root, platform }) => {
    await platform.disk.mkdir(`${root}/volumes/present`);
    const objects = {
      localVolumes: new Map([["present", ""], ["lost", ""], ...[..."abcde"].map((name) => [name, "w"] as const)]),
      ownVolumes: new Set(["present/below", "own/below"]),
      externalVolumes: new Set("uvwxyz"),
    };
    // No other part of the store is read.
    const notes = await createMissingVolumes({ objects } as RestoredStore, { spec, root, isCopy: true }, platform);
    assert.deepEqual(notes.map((note) => note.split(": ")[1]), [
      "lost, own/below",
      "a, b, c, d, e",
      "u, v, w, x, y, ...",
    ]);
    assert.deepEqual(await platform.disk.list(`${root}/volumes`), ["lost", "own", "present"]);
  },
);

operationTest(
  "a restore that is interrupted while it creates volumes leaves all of them writable when it is repeated",
  {},
  async ({ spec, directory: root, platform }) => {
    const objects = {
      localVolumes: new Map([["lost", ""]]),
      ownVolumes: new Set(["own/a", "own/b"]),
      externalVolumes: new Set(),
    };
    const create = (disk: Disk) =>
      createMissingVolumes({ objects } as RestoredStore, { spec, root, isCopy: false }, { ...platform, disk });
    for (const name of ["lost", "own/a"]) {
      const setMode: Disk["setMode"] = (path, mode) =>
        path.endsWith(name) ? Promise.reject(new Error("interrupted")) : platform.disk.setMode(path, mode);
      await assert.rejects(create({ ...platform.disk, setMode }), /interrupted/);
    }
    await create(platform.disk);
    const modes = await Promise.all(
      ["lost", "own/a", "own/b"].map((each) => platform.disk.inspect(`${root}/volumes/${each}`)),
    );
    assert.deepEqual(modes.map((each) => (each?.mode ?? 0) & 0o777), [0o777, 0o777, 0o777]);
    assert.deepEqual(await platform.disk.list(`${root}/volumes`), ["lost", "own"]);
  },
);
