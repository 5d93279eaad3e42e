import { certificates } from "../../platform/deno/mod.ts";
import type { Component } from "../../platform/mod.ts";
import { layout, writeTextAtomic } from "../home.ts";
import { liveControl } from "../lifecycle/lifecycle.ts";
import type { PodRoutes } from "../machines/controller.ts";
import { followRoster } from "../machines/follower.ts";
import { clusterNetworkOf, createNetworkLauncher } from "../network/pod_network.ts";
import { startMachinesInstance } from "../wiring/machines.ts";
import { type Entry, runEntry } from "./_entry.ts";

export function machines(entry: Entry): Component {
  const { spec, platform } = entry;
  const instance = startMachinesInstance(entry, podRoutesOf(entry), certificates);
  if (spec.roster === undefined && spec.joined === undefined) return instance;
  const stopped = new AbortController();
  void followRoster(liveControl(spec.name, platform), stopped.signal);
  return {
    ready: instance.ready,
    stop() {
      stopped.abort();
      return instance.stop();
    },
  };
}

function podRoutesOf({ spec, instance, platform, dataDirectory }: Entry): PodRoutes {
  const directory = `${dataDirectory}/data/${instance.name}/network`;
  const launcher = () => createNetworkLauncher(directory, platform);
  return {
    async open(neighbour) {
      const { LaunchError, addPeerRoute } = await import("../../containers/mod.ts");
      try {
        await addPeerRoute(neighbour, { launcher: await launcher() });
        return null;
      } catch (error) {
        if (!(error instanceof LaunchError)) throw error;
        return `pods of ${neighbour.node} are unreachable, because ${neighbour.machine} is not on the same network as this machine`;
      }
    },
    async close(neighbour) {
      const { removePeerRoute } = await import("../../containers/mod.ts");
      await removePeerRoute(neighbour, { launcher: await launcher() });
    },
    async admit(peers) {
      await writeTextAtomic(layout.peers, JSON.stringify(peers));
      await (await clusterNetworkOf(spec, `${directory}/shared`, platform))?.setUp();
    },
  };
}

if (import.meta.main) await runEntry(machines);
