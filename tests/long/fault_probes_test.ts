import assert from "node:assert/strict";
import { asRootInOwnNetwork } from "../../containers/testing/own_network.ts";
import { run, succeeded, TestHome } from "../e2e/harness.ts";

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
});
