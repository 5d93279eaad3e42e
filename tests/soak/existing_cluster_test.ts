/** Interrupts runs on an existing cluster of Kubernetes's own programs, at moments that the seed chooses. */
import assert from "node:assert/strict";
import { must } from "../../base/assert.ts";
import { prng } from "../../base/prng.ts";
import { cliPlatform } from "../../cluster/mod.ts";
import { experimentFormat } from "../../experiments/engine/experiment_file/fields.ts";
import { readExperiment } from "../../experiments/engine/experiment_file/read.ts";
import { expectedCluster } from "../../experiments/engine/plan/check.ts";
import { kubernetesSubject } from "../../experiments/engine/subjects/kubernetes.ts";
import { testWith } from "../../platform/deno/test_tools.ts";
import { TestHome } from "../e2e/harness.ts";
import { interrupted, objectsOf } from "../long/existing_cluster.ts";
import { upstreamPrograms } from "../long/upstream.ts";

const runCount = Number(Deno.env.get("INTERRUPTED_RUNS") ?? 20);

testWith(upstreamPrograms(), "interrupted runs change and leave no object of an existing cluster", async () => {
  const cluster = { timers: "upstream", controlPlanes: 1 };
  const text = JSON.stringify({
    ...experimentFormat,
    traffic: [{ controlPlane: true }],
    steps: [{ sleep: "1m" }],
    cluster,
  });
  const described = must((await readExperiment(text, "e")).variants[0]?.cluster ?? undefined, "the file has a cluster");
  const expected = expectedCluster(described.request, "kubernetes");
  await using existing = await kubernetesSubject(expected, described, new AbortController().signal, cliPlatform());
  await using test = await TestHome.make({ KUBECONFIG: existing.access?.kubeconfig ?? "" });
  const file = `${test.home}/experiment.json`;
  await Deno.writeTextFile(file, text);
  const subject = ["--subject", "context/upstream"];
  const commands = [["chaos", "run", file], ["bench", "--rate", "10"], ["bench", "--rate", "20", "--nodes", "20"]];
  // The controller manager creates some of its own objects only when it first needs them.
  for (const command of commands) {
    await interrupted(test, [...command, ...subject], { signal: "SIGINT", afterMs: 5_000 });
  }
  const before = await objectsOf(test);
  const random = prng(1);
  for (let run = 0; run < runCount; run++) {
    const command = [...commands[run % commands.length] ?? [], ...subject];
    const signal = (["SIGINT", "SIGINT", "SIGTERM", "SIGKILL"] as const)[run % 4] ?? "SIGINT";
    const afterMs = random.int(2) === 0 ? random.int(500) : random.int(6_000);
    const what = `${command.join(" ")}, with ${signal} after ${afterMs} ms`;
    const code = await interrupted(test, command, { signal, afterMs });
    if (signal === "SIGKILL") {
      await test.cluster(["bench", ...subject, "--pods", "1", "--clean-up"], { timeoutMs: 300_000 });
    } else assert.equal(code, 130, what);
    assert.deepEqual(await objectsOf(test), before, what);
    console.log(`${what}: all ${before.length} objects are as they were`);
  }
});
