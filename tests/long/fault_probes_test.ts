import assert from "node:assert/strict";
import { asRootInOwnNetwork } from "../../containers/testing/own_network.ts";
import type { ExperimentReport } from "../../experiments/engine/analysis/report.ts";
import { experimentFormat } from "../../experiments/engine/experiment_file/fields.ts";
import { root, run, succeeded, TestHome } from "../e2e/harness.ts";

asRootInOwnNetwork(import.meta.url, () => {
  // Seed 10 cuts a zone off and replaces a pod, and seed 12 replaces a pod inside the faults of two selectors.
  for (const [mode, seed] of [["nft", "12"], ["userspace", "10"]] as const) {
    Deno.test(`with the proxy mode ${mode}, every pair of a live cluster connects exactly where the faults allow`, async () => {
      await using test = await TestHome.make();
      const args = ["task", "--quiet", "soak:faults", "--mode", mode, "--from", seed, "--seeds", "1"];
      const output = succeeded(await run(Deno.execPath(), args, { env: test.env, timeoutMs: 280_000 }));
      assert.match(output, /[1-9]\d* probes that connected, [1-9]\d* that were cut\n1 passed, 0 failed/);
    });
  }

  Deno.test("a request that a Service sent to a partitioned pod fails, although its timeout allows for repeated SYNs", async () => {
    await using test = await TestHome.make({ SAUROPOD_RUNTIME: "container" });
    const file = `${test.home}/experiment.json`;
    const experiment = {
      ...experimentFormat,
      cluster: {
        controlPlanes: 1,
        workers: 1,
        addons: "none",
        proxyMode: "nft",
        manifests: [`${root}examples/hello.yaml`],
      },
      traffic: [{ service: "hello", rate: "30rps", timeout: "3500ms" }],
      // The pause injects a second fault of a pod while nothing else changes, which the supervisor has to follow too.
      steps: [{ partition: "pod-of/deployment/hello" }, { sleep: "4s" }, {
        pause: "pod-of/deployment/hello",
        for: "3s",
      }, { heal: "all" }],
    };
    await Deno.writeTextFile(file, JSON.stringify(experiment));
    const { code, stdout, stderr } = await test.cluster(["chaos", "run", file, "-o", "json"], { timeoutMs: 180_000 });
    assert.equal(code, 0, stderr);
    const report: ExperimentReport = JSON.parse(stdout);
    // About 30 requests are sent to the pod while it is ready. With a new endpoint for each SYN, one in 27 would fail.
    assert.ok((report.runs[0]?.traffic[0]?.failed ?? 0) >= 15, JSON.stringify(report.runs[0]?.traffic[0]?.errors));
    assert.deepEqual(report.caveats.filter((text) => !text.startsWith("The load generator")), []);
  });
});
