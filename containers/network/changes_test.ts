import assert from "node:assert/strict";
import { createDisk, openNetfilter, openNetlinkMonitor } from "../../platform/deno/mod.ts";
import { until, untilWatchesAreReleased } from "../../platform/deno/test_wait.ts";
import { openLauncher } from "../launch/testing.ts";
import { inOwnNetwork } from "../testing/own_network.ts";
import { recordNetworkChanges } from "./changes.ts";
import { commit, dropTable } from "./nftables/mod.ts";
import { createPodNetwork } from "./pod_network.ts";

const config = { clusterCidr: "10.64.0.0/16", serviceCidr: "10.64.240.0/20", podCidr: "10.64.1.0/24" };

function ip(command: string): void {
  assert.ok(new Deno.Command("ip", { args: command.split(" ") }).outputSync().success, command);
}

inOwnNetwork(import.meta.url, () => {
  Deno.test("recordNetworkChanges() reports each kind of damage to a pod network, but not a repeated setUp()", async () => {
    await using stack = new AsyncDisposableStack();
    stack.defer(untilWatchesAreReleased);
    const directory = stack.adopt(await Deno.makeTempDir(), (path) => Deno.remove(path, { recursive: true }));
    const socket = stack.adopt(await openNetfilter(), (each) => each.close());
    const network = createPodNetwork(config, { launcher: openLauncher(directory), disk: createDisk() });
    await network.setUp();
    const changes = stack.adopt(await recordNetworkChanges(openNetlinkMonitor), (each) => each.close());
    const damages: Record<string, () => unknown> = {
      table: () => commit(socket, dropTable("sauropod-64")),
      route: () => ip("route delete unreachable 10.64.0.0/16"),
      address: () => ip("address flush dev sp-64-1"),
      down: () => ip("link set sp-64-1 down"),
      link: () => ip("link delete sp-64-1"),
      forwarding: () => Deno.writeTextFile("/proc/sys/net/ipv4/conf/sp-64-1/forwarding", "0"),
      // The kernel drops the notification of the deletion, because the queue is full of those that do not count.
      async overflow() {
        for (let i = 0; i < 30; i++) await network.setUp();
        commit(socket, dropTable("sauropod-64"));
      },
    };
    for (const [name, damage] of Object.entries(damages)) {
      await damage();
      assert.ok(changes.take(), name);
      await until(async () => (await network.setUp(), !changes.take()), {
        description: `no change after repairing: ${name}`,
      });
    }
  });

  Deno.test("a netlink monitor of settings reports each change of ip_forward", async () => {
    let count = 0;
    await using stack = new AsyncDisposableStack();
    stack.defer(untilWatchesAreReleased);
    await Deno.writeTextFile("/proc/sys/net/ipv4/ip_forward", "0");
    stack.adopt((await openNetlinkMonitor("settings")).watch(() => count++), (watch) => watch.close());
    for (const value of ["1", "0"]) {
      const before = count;
      await Deno.writeTextFile("/proc/sys/net/ipv4/ip_forward", value);
      await until(() => count > before, { description: `the change to ${value}` });
    }
  });
});
