import assert from "node:assert/strict";
import { csiInProcess } from "../../../platform/csi/mod.ts";
import { StrictDriver } from "../../../platform/csi/testing.ts";
import { createWorld } from "../../../platform/sim/mod.ts";
import { pluginPollMs } from "../../limits.ts";
import { PluginRegistry } from "./plugins.ts";

Deno.test("CSI plugin registration reports why a driver is rejected, and tracks a driver that registers, restarts and leaves", async () => {
  const world = createWorld({ seed: 1 });
  const { platform } = world.host("node");
  const socket = "/k/plugins_registry/reg.sock";
  const good = {
    type: "CSIPlugin",
    name: "d.io",
    endpoint: "/var/lib/kubelet/plugins/d/csi.sock",
    supported_versions: ["1.0.0"],
  };
  const seen = { status: "", warnings: [] as string[], announced: [] as string[], dialled: new Set<string>() };
  let info = good;
  let nodeId = "first";
  let lose = () => {};
  let changed = () => {};
  const plugins = new PluginRegistry("/k", {
    ...platform,
    // With a watch, each step below depends on an event or a retry: the next unprompted scan would come too late.
    disk: Object.assign(platform.disk, { watch: (_: string, it: () => void) => (changed = it, { close() {} }) }),
    warn: (_, message) => seen.warnings.push(message),
    announce: async (all) => void (seen.announced = all.map((each) => each.nodeId)),
    connect(path, onLost) {
      seen.dialled.add(path);
      lose = onLost;
      return csiInProcess({
        ...new StrictDriver(good.name, assert.fail).node(nodeId),
        GetInfo: async () => info,
        async NotifyRegistrationStatus({ plugin_registered, error }) {
          seen.status = plugin_registered ? "registered" : error;
          return {};
        },
      });
    },
  });
  async function after(change: Partial<typeof good>): Promise<string> {
    info = { ...good, ...change };
    await platform.timers.sleep(3 * pluginPollMs);
    return seen.status;
  }
  async function story(): Promise<void> {
    await plugins.start();
    await after({});
    await platform.disk.link("/elsewhere", socket);
    changed();
    assert.match(await after({ type: "DRAPlugin" }), /no handler registered for plugin type: DRAPlugin/);
    assert.match(await after({ supported_versions: ["0.3.0"] }), /is CSI 1.x/);
    assert.match(await after({ name: "../up" }), /is not a driver's name/);
    assert.deepEqual([seen.warnings.length, seen.announced], [3, []]);
    assert.equal(await after({}), "registered");
    assert.deepEqual([...seen.dialled, plugins.named("d.io").root], [
      socket,
      "/k/plugins/d/csi.sock",
      "/var/lib/kubelet",
    ]);
    nodeId = "second";
    lose();
    await after({});
    assert.deepEqual(seen.announced, ["second"]);
    await platform.disk.remove(socket);
    changed();
    await after({});
    assert.deepEqual(seen.announced, []);
    assert.throws(() => plugins.named("d.io"), /not found in the list of registered CSI drivers/);
    plugins.stop();
  }
  await world.complete(story(), 60_000);
});
