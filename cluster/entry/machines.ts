import { certificates } from "../../platform/deno/mod.ts";
import type { Component } from "../../platform/mod.ts";
import { layout, writeTextAtomic } from "../home.ts";
import { liveControl } from "../lifecycle/lifecycle.ts";
import type { PodRoutes } from "../machines/controller.ts";
import { followRoster } from "../machines/follower.ts";
import { workersOf } from "../model/topology.ts";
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
    async open(neighbour, joinedFrom) {
      const { LaunchError, addPeerRoute, addTunnelRoute } = await import("../../containers/mod.ts");
      const deps = { launcher: await launcher() };
      const machine = joinedFrom ?? spec.listen;
      try {
        await addPeerRoute(neighbour, deps).catch((error) => {
          if (!(error instanceof LaunchError) || machine === undefined) throw error;
          return addTunnelRoute(neighbour, { machine, nodeAddress: workersOf(spec)[0]?.address }, deps);
        });
        return null;
      } catch (error) {
        if (!(error instanceof LaunchError)) throw error;
        return `pods of ${neighbour.node} are unreachable: ${neighbour.machine} is behind a router, and VXLAN failed (${error.message})`;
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
