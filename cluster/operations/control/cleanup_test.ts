import { deepStrictEqual, strictEqual as equal } from "node:assert/strict";
import { containerTest } from "../../../containers/launch/testing.ts";
import { identifyProcess } from "../../system/mod.ts";
import { dataDirectory } from "../../directory/home.ts";
import { findContainerProcesses, stopLeftoverContainers } from "./cleanup.ts";
import { skipIf } from "../../../platform/deno/test_tools.ts";

/** A program of a container, which says how it ended. */
async function containerOf(cluster: string, directory: string): Promise<Deno.ChildProcess> {
  const script =
    `trap 'echo orderly >${directory}/end; exit' TERM; echo >${directory}/ready; while :; do sleep 0.05; done`;
  const child = new Deno.Command("/bin/sh", {
    args: ["-c", script],
    env: { SAUROPOD_CONTAINER_OF: dataDirectory(cluster) },
    clearEnv: true,
    stdin: "null",
    stdout: "null",
    stderr: "null",
  }).spawn();
  while (!await Deno.stat(`${directory}/ready`).catch(() => null)) {
    await new Promise((resolve) => setTimeout(resolve, 5));
  }
  return child;
}

Deno.test({
  ...skipIf(
    Deno.build.os === "linux" ? null : "needs Linux",
    "stopLeftoverContainers() stops a cluster's containers, gracefully if time allows",
  ),
  async fn() {
    const cluster = `sweep-${crypto.randomUUID().slice(0, 8)}`;
    for (const [graceMs, end] of [[5000, "orderly\n"], [0, ""]] as const) {
      const directory = await Deno.makeTempDir({ prefix: "sauropod-sweep-" });
      const child = await containerOf(cluster, directory);
      await stopLeftoverContainers(cluster, { graceMs, isPlain: true });
      await child.status;
      equal(await Deno.readTextFile(`${directory}/end`).catch(() => ""), end);
      await Deno.remove(directory, { recursive: true });
    }
  },
});

containerTest(
  "stopLeftoverContainers() kills a container whose shim was killed, and spares another cluster's",
  async (world) => {
    // These characters are escaped in mount options.
    const home = `${world.directory}/a b,c:d`;
    async function startOrphan(cluster: string): Promise<number> {
      const directory = `${home}/${cluster}/data/kubelet-worker-1/pods/1/containers/main/0`;
      const { pid, shimPid, ended } = await world.launcher.start(world.spec(["sleep", "60"], { directory }));
      Deno.kill(shimPid, "SIGKILL");
      await ended;
      return pid;
    }
    const ours = await startOrphan("one");
    const theirs = await startOrphan("one-more");
    const name = `sweep-${crypto.randomUUID().slice(0, 8)}`;
    try {
      deepStrictEqual([...findContainerProcesses([`${home}/one`])], [ours]);
      await stopLeftoverContainers(name, undefined, [`${home}/one`]);
      deepStrictEqual([ours, theirs].map((pid) => identifyProcess(pid) !== null), [false, true]);
    } finally {
      await stopLeftoverContainers(name, undefined, [`${home}/one`, `${home}/one-more`]);
    }
  },
);
