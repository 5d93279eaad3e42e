import assert from "node:assert/strict";
import { hostPlatform, hostSystem } from "../../system/mod.ts";
import { confinedTest, ScratchHome, stubProperties } from "../../testing.ts";
import { serverFiles } from "./records.ts";
import { createCrashTestServers, dropUnsyncedWrites } from "./servers.ts";
import { diskPaths } from "../../../kubelet/records/mod.ts";

confinedTest(
  "a loss of power reaches only its node's volumes, and fails if a server ends without its rollback",
  async () => {
    const recordOf = (pid: number) =>
      `data/kubelet-worker-${pid}/${diskPaths.disks}/volume-${pid}/${serverFiles.process}`;
    using home = new ScratchHome(
      Object.fromEntries([1, 2, 3].map((pid) => [recordOf(pid), JSON.stringify({ pid, startTime: "1" })])),
    );
    const signals = new Map<number, string>();
    using _table = stubProperties(hostSystem, {
      processes: { identify: (pid: number) => signals.has(pid) ? null : { pid, startTime: "1" } },
    });
    using _kill = stubProperties(Deno, {
      kill(pid: number, signal: string) {
        signals.set(pid, signal);
        if (pid === 1) Deno.removeSync(`${home.path}/${recordOf(pid)}`);
      },
    });
    const on = (node: string) => ({ clusterDirectory: home.path, node });
    await dropUnsyncedWrites(on("worker-1"), hostPlatform);
    await assert.rejects(dropUnsyncedWrites(on("worker-2"), hostPlatform), /volume-2 may have kept writes/);
    const servers = createCrashTestServers(on("worker-3"), hostPlatform);
    const directory = `${home.path}/${recordOf(3)}`.replace(`/${serverFiles.process}`, "");
    assert.equal(await servers.isServing(directory), true);
    await servers.stop(directory);
    assert.deepEqual([...signals], [[1, "SIGPWR"], [2, "SIGPWR"], [3, "SIGKILL"]]);
  },
);
