import assert from "node:assert/strict";
import { inOwnNetwork } from "../../containers/testing/own_network.ts";
import { createDenoPlatform, createMetrics, openNetfilter, openNetlinkMonitor } from "../../platform/deno/mod.ts";
import { testWith } from "../../platform/deno/test_tools.ts";
import { until, untilWatchesAreReleased } from "../../platform/deno/test_wait.ts";
import type { Policies } from "../core/policies.ts";
import { NftablesWriter, type WriterEvents } from "./writer.ts";

const ranges = {
  clusterCidr: "10.64.0.0/16",
  serviceCidr: "10.64.240.0/20",
  balancerCidr: "10.64.0.0/24",
  hasRelay: false,
};
const machine = { nodes: [{ name: "n1", address: "10.64.1.1", podCidr: "10.64.1.0/24" }], others: [] };
const denyAll: Policies = {
  rules: { ingress: [{ group: 0, allows: [] }], egress: null },
  groups: [new Set(["10.64.1.2"])],
  namedPorts: [],
  known: new Set(["10.64.1.2", "10.64.1.3"]),
};

function nft(...args: string[]): string {
  const { success, stdout, stderr } = new Deno.Command("nft", { args }).outputSync();
  assert.ok(success, new TextDecoder().decode(stderr));
  return new TextDecoder().decode(stdout);
}

/** Lists the ruleset in an order that does not depend on when each table was made. */
function ruleset(): string {
  return nft("list", "ruleset").split(/^(?=table)/m).sort().join("");
}

/** Each entry has one command for each table. */
const deletions = [
  ["flush chain sauropod-64-policies forward-ingress", "flush chain sauropod-64-services pick"],
  ["delete element sauropod-64-policies isolated-ingress { 10.64.1.2 }", "flush map sauropod-64-services all-1"],
  ["delete chain sauropod-64-policies forward-ingress", "delete chain sauropod-64-services postrouting"],
  ["delete table sauropod-64-policies", "delete table sauropod-64-services"],
];
const otherChanges = [
  ["insert rule sauropod-64-policies ingress accept", "add table sauropod-64-services { flags dormant; }"],
];

inOwnNetwork(import.meta.url, () => {
  for (const areLost of [false, true]) {
    const name = `the writer repairs what nft does to its tables, and rewrites them for nothing else: notifications ${
      areLost ? "lost" : "read"
    }`;
    testWith(["nft"], name, async () => {
      await using stack = new AsyncDisposableStack();
      stack.defer(untilWatchesAreReleased);
      const directory = stack.adopt(await Deno.makeTempDir(), (path) => Deno.remove(path, { recursive: true }));
      const platform = createDenoPlatform({ component: "test", logLevel: "error" });
      let rewrites = 0;
      const log = { ...platform.log, warn: () => void rewrites++ };
      const events: WriterEvents = {
        address: `unix:${directory}/writer.sock`,
        watchTables: async (changed) =>
          (await openNetlinkMonitor("nftables")).watch((messages) => changed(areLost ? null : messages)),
      };
      const deps = { ...platform, log, metrics: createMetrics(), events, open: openNetfilter, report: assert.fail };
      const writer = new NftablesWriter(ranges, { hasServices: true }, { ...deps, socket: await openNetfilter() });
      stack.defer(() => writer.stop());
      const endpoints = [{ ip: "10.64.1.2", port: 8080, node: "n1" }];
      writer.setTargets("default/web", [{ ip: "10.64.240.9", protocol: "TCP", port: 80, endpoints, byNode: null }]);
      writer.write(machine, denyAll);
      nft("add table ip other");
      const intact = ruleset();

      const damages = areLost ? deletions : [...deletions, ...otherChanges];
      for (const commands of damages) {
        nft(commands.join("; "));
        await until(() => ruleset() === intact, { description: `the repair of: ${commands}`, intervalMs: 100 });
      }
      assert.equal(rewrites, 2 * damages.length);
    });
  }
});
