import assert from "node:assert/strict";
import { inOwnNetwork } from "../../containers/testing/own_network.ts";
import { benchNetwork, tableOf } from "./run.ts";

inOwnNetwork(import.meta.url, () => {
  const name = "benchNetwork() measures the nftables and userspace proxies and NetworkPolicies, and leaves no veth";
  // Deno.connect() leaks a connection that is made just as its signal aborts, and the benchmark aborts after 2 ms.
  Deno.test(name, { sanitizeResources: false }, async () => {
    const input = {
      steps: ["services", "policies"],
      services: 5,
      policies: 5,
      samples: 2,
      seconds: 1,
      runs: 1,
    } as const;
    const table = tableOf(await benchNetwork(input, () => {}));
    assert.match(table, /nft: endpoint change.*userspace: endpoint change.*policies: a new pod/s);
    assert.doesNotMatch(table, /NaN/);
    assert.doesNotMatch(await Deno.readTextFile("/proc/net/dev"), /sp-/);
  });
});
