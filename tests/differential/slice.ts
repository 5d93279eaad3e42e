/** Registers a test that runs a slice of the differential suites beside one version of Kubernetes. */
import assert from "node:assert/strict";
import { skipReason } from "../../containers/testing/own_network.ts";
import { skipIf, testWith } from "../../platform/deno/test_tools.ts";
import { listing, unexplained } from "./report.ts";
import { runSuites } from "./run.ts";
import type { Target } from "./target.ts";
import { upstreamPrograms } from "../long/upstream.ts";

export function testBesideKubernetes(title: string, target: Target, suites: readonly string[]): void {
  const obstacle = suites.includes("connections") ? skipReason() : null;
  testWith(
    upstreamPrograms(target.kubernetesVersion),
    skipIf(obstacle, `Sauropod responds like Kubernetes ${title}`),
    async (t) => {
      for await (const [name, results] of runSuites(suites, { only: /^/, slice: true, cache: false, target })) {
        await t.step(name, () => {
          assert.notEqual(results.length, 0);
          assert.equal(listing(unexplained(results, target)).join("\n"), "");
        });
      }
    },
  );
}
