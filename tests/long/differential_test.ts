import assert from "node:assert/strict";
import { skipIf } from "../../platform/deno/test_tools.ts";
import { listing, unexplained } from "../differential/report.ts";
import { runSuites, suites } from "../differential/run.ts";
import { laterGates, type Target } from "../differential/target.ts";
import { run, succeeded } from "../e2e/harness.ts";
import { upstreamMissing } from "./upstream.ts";

/** The scenarios of lost nodes wait for half a minute, and need a machine that is not busy. */
const all = Object.keys(suites).filter((name) => name !== "lost-nodes");

/** The controllers' scenarios take the longest, so they run only at the two ends of the range. */
const runs: readonly [title: string, target: Target, suites: readonly string[]][] = [
  ["1.34 with the gates of 1.36", { kubernetesVersion: "1.34", featureGates: laterGates }, all],
  ["1.33", { kubernetesVersion: "1.33", featureGates: [] }, [
    "requests",
    "objects",
    "definitions",
    "conversions",
    "controllers",
  ]],
];

for (const [title, target, names] of runs) {
  Deno.test(
    skipIf(upstreamMissing(target.kubernetesVersion), `Sauropod answers as Kubernetes ${title} does`),
    async (t) => {
      for await (const [name, results] of runSuites(names, { only: /^/, slice: true, cache: false, target })) {
        await t.step(name, () => {
          assert.notEqual(results.length, 0);
          assert.equal(listing(unexplained(results, target)).join("\n"), "");
        });
      }
    },
  );
}

Deno.test(
  skipIf(upstreamMissing("1.34"), "deno task differential finds no difference from the objects of Kubernetes 1.34"),
  async () => {
    const args = ["task", "--quiet", "differential", "objects", "--slice", "--kubernetes-version", "1.34"];
    assert.match(succeeded(await run(Deno.execPath(), args, { timeoutMs: 590_000 })), /^[1-9]\d* passed, 0 failed$/m);
  },
);
