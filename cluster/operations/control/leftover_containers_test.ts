import assert from "node:assert/strict";
import { skipIf } from "../../../platform/deno/test_tools.ts";
import { until } from "../../../platform/deno/test_wait.ts";
import { dataDirectory } from "../../directory/mod.ts";
import { killUntilGone, readProcessTable, stopLeftoverContainers } from "./cleanup.ts";

const title = "stopping a cluster's containers also ends the processes that one forks while they are being listed";

Deno.test(skipIf(Deno.build.os === "linux" ? null : "it reads /proc", title), async () => {
  const name = `forking-${crypto.randomUUID()}`;
  const marked = () => readProcessTable(name).marked;
  const child = new Deno.Command("/bin/sh", {
    args: ["-c", "i=0; while [ $i -lt 300 ]; do sleep 20 & sleep 0.005; i=$((i + 1)); done"],
    env: { SAUROPOD_CONTAINER_OF: dataDirectory(name) },
    stdout: "null",
    stderr: "null",
  }).spawn();
  try {
    await until(() => marked().size > 2, { description: "the shell forks", intervalMs: 5 });
    await stopLeftoverContainers(name, { graceMs: 0, isPlain: true });
    assert.deepEqual([...marked()], []);
  } finally {
    await killUntilGone(marked);
    await child.status;
  }
});
