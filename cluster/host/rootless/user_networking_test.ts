import assert from "node:assert/strict";
import { until } from "../../../platform/deno/test_wait.ts";
import { clusterPaths, dataDirectory } from "../../directory/mod.ts";
import { identifyProcess, readRunningProcess, readTextIfPresent, terminateProcesses } from "../../system/mod.ts";
import { ScratchHome } from "../../testing.ts";
import { startUserNetworking } from "./user_networking.ts";

Deno.test("the pid of the loop that restarts pasta (rootless networking) is recorded, so that stopping the cluster can end it", async () => {
  using home = new ScratchHome({
    "bin/pasta": '#!/bin/sh\necho $PPID >"$0.parent"\nexec sleep 100\n',
    [`a/${clusterPaths.logs}/way-out.log`]: "",
    [`a/${clusterPaths.userNetworkingPid}`]: "null",
  });
  await Deno.chmod(`${home.path}/bin/pasta`, 0o755);
  const path = Deno.env.get("PATH") ?? "";
  Deno.env.set("PATH", `${home.path}/bin:${path}`);
  await startUserNetworking("a", Deno.pid, {}).finally(() => Deno.env.set("PATH", path));
  const readParent = async () => Number(await readTextIfPresent(`${home.path}/bin/pasta.parent`)) || null;
  const parent = await until(readParent, { description: "the stand-in for pasta to start", timeoutMs: 10_000 });
  const loop = identifyProcess(parent);
  assert.ok(loop !== null, "the stand-in for pasta has started");
  try {
    assert.deepEqual(await readRunningProcess(`${dataDirectory("a")}/${clusterPaths.userNetworkingPid}`), loop);
  } finally {
    await terminateProcesses([loop], 5_000);
  }
});
