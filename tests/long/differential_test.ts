import assert from "node:assert/strict";
import { skipReason } from "../../containers/testing/own_network.ts";
import { skipIf, testWith } from "../../platform/deno/test_tools.ts";
import { listing, unexplained } from "../differential/report.ts";
import { runSuites, suites } from "../differential/run.ts";
import { laterGates, type Target } from "../differential/target.ts";
import { run, succeeded } from "../e2e/harness.ts";
import { upstreamPrograms } from "./upstream.ts";

/** The scenarios of lost nodes wait for half a minute, and need a machine that is not busy. */
const all = Object.keys(suites).filter((name) => name !== "lost-nodes" && name !== "connections");
const withLaterGates: Target = { kubernetesVersion: "1.34", featureGates: laterGates };

/** The controllers' scenarios take the longest, so they run only at the two ends of the range. */
const runs: readonly [title: string, target: Target, suites: readonly string[]][] = [
  ["1.34 with the gates of 1.36", withLaterGates, all],
  ["1.34 for proxies and WebSocket handshakes", withLaterGates, ["connections"]],
  ["1.33", { kubernetesVersion: "1.33", featureGates: [] }, [
    "requests",
    "objects",
    "definitions",
    "conversions",
    "decisions",
    "controllers",
  ]],
];

for (const [title, target, names] of runs) {
  const obstacle = names.includes("connections") ? skipReason() : null;
  testWith(
    upstreamPrograms(target.kubernetesVersion),
    skipIf(obstacle, `Sauropod responds like Kubernetes ${title}`),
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

testWith(
  upstreamPrograms("1.34"),
  "deno task differential finds no difference from the objects of Kubernetes 1.34",
  async () => {
    const args = ["task", "--quiet", "differential", "objects", "--slice", "--kubernetes-version", "1.34"];
    assert.match(succeeded(await run(Deno.execPath(), args, { timeoutMs: 590_000 })), /^[1-9]\d* passed, 0 failed$/m);
  },
);
