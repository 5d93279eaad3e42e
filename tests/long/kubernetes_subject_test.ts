/** The smallest run on Kubernetes's programs. tests/soak/kubernetes_faults_test.ts tries every fault on three control planes. */
import assert from "node:assert/strict";
import type { ExperimentReport } from "../../experiments/mod.ts";
import { skipIf, testWith } from "../../platform/deno/test_tools.ts";
import { TestHome } from "../e2e/harness.ts";
import { installPackage, pack, runPackaged, tarballName, whyCannotPack } from "./packed.ts";
import { upstreamPrograms } from "./upstream.ts";

testWith(
  [...upstreamPrograms(), "etcdctl"],
  skipIf(whyCannotPack, "the installed package cuts a link of Kubernetes, runs commands, and leaves nothing"),
  async () => {
    await using test = await TestHome.make();
    const file = `${test.home}/experiment.json`;
    const experiment = {
      apiVersion: "sauropod.dev/v1alpha1",
      kind: "Experiment",
      cluster: { controlPlanes: 1, workers: 1 },
      traffic: [{ api: "5rps", timeout: "2s" }],
      steps: [
        { partition: ["apiserver-0", "store-0"] },
        { run: ["etcdctl", "--command-timeout=30s", "put", "key", "value"] },
        { sleep: "4s" },
        "heal",
        // TCP's back-off keeps the apiserver's connection to etcd silent for seconds more, and this waits for it.
        { run: ["kubectl", "create", "configmap", "back"] },
        { restart: "scheduler" },
        { settle: "5s" },
      ],
    };
    await Deno.writeTextFile(file, JSON.stringify(experiment));
    const repository = `${test.home}/repository`;
    await pack(repository, "unlessCached");
    const project = await installPackage(test, "project", `${repository}/${tarballName}`);
    await runPackaged(test, project, "chaos", "run", file, "--subject", "kubernetes", "--out", "report");
    const { runs: [run] }: ExperimentReport = JSON.parse(await Deno.readTextFile(`${project}/report/report.json`));
    assert.deepEqual([run?.setup.system, run?.setup.timerProfile], ["kubernetes", "upstream"]);
    assert.ok((run?.traffic[0]?.gapMs ?? 0) >= 3_500, JSON.stringify(run?.traffic));
    assert.ok(run?.timeline.some(({ object, cause }) => object === "scheduler-0" && cause.startsWith("exited")));
    assert.deepEqual(await Array.fromAsync(Deno.readDir(test.env.SAUROPOD_HOME ?? "")), []);
  },
);
