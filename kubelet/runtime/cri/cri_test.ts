import assert from "node:assert/strict";
import { openCgroups, podCgroup } from "../../../containers/mod.ts";
import { createTimers } from "../../../platform/deno/clock.ts";
import { createDisk } from "../../../platform/deno/disk.ts";
import { skipIf, testWith } from "../../../platform/deno/test_tools.ts";
import { containerdObstacle, containerdPrograms, inOwnNamespaces } from "./testing.ts";

testWith(
  containerdPrograms,
  skipIf(containerdObstacle(), "the CRI runtime passes the shared runtime contract tests against a private containerd"),
  async () => {
    const directory = await Deno.makeTempDir({ prefix: "cri-" });
    // Cgroups are the whole machine's, and another checkout may run this test at the same time.
    const cluster = `cri-test-${Deno.pid}`;
    const disk = createDisk();
    try {
      const suite = new URL("test_containerd.ts", import.meta.url).pathname;
      const args = ["test", "--allow-all", "--no-check", "--unstable-net", suite];
      const env = { CRI_TEST_DIRECTORY: directory, CRI_TEST_CLUSTER: cluster, NO_COLOR: "1" };
      const { success, stdout, stderr } = await inOwnNamespaces(Deno.execPath(), args, env);
      const decoder = new TextDecoder();
      assert.ok(success, decoder.decode(stdout) + decoder.decode(stderr));
    } finally {
      await Deno.remove(directory, { recursive: true });
      const cgroups = await openCgroups({ disk, timers: createTimers(), signal: () => Promise.resolve() });
      await cgroups.removeTree(podCgroup({ cluster }));
    }
  },
);
