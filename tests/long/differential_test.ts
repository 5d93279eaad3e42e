import assert from "node:assert/strict";
import { listing, unexplained } from "../differential/report.ts";
import { runSuites, suites } from "../differential/run.ts";
import { upstreamMissing } from "./upstream.ts";
import { laterGates } from "../differential/target.ts";

const missing = upstreamMissing();
const target = { kubernetesVersion: "1.34", featureGates: laterGates } as const;

Deno.test(
  `Sauropod answers as Kubernetes does${missing === null ? "" : ` (skipped: ${missing})`}`,
  { ignore: missing !== null },
  async (t) => {
    for await (
      const [name, results] of runSuites(Object.keys(suites), { only: /^/, slice: true, cache: false, target })
    ) {
      await t.step(name, () => {
        assert.notEqual(results.length, 0);
        assert.equal(listing(unexplained(results)).join("\n"), "");
      });
    }
  },
);
