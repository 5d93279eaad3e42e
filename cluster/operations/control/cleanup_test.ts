import { strictEqual as equal } from "node:assert/strict";
import { dataDirectory } from "../../directory/home.ts";
import { stopLeftoverContainers } from "./cleanup.ts";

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
  name: "stopLeftoverContainers() stops a cluster's containers, gracefully if time allows",
  ignore: Deno.build.os !== "linux",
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
