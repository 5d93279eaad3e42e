import { must } from "../../base/assert.ts";
import { certificates } from "../../platform/deno/mod.ts";
import type { Component } from "../../platform/mod.ts";
import { clusterPaths } from "../directory/paths.ts";
import { writeTransientFile } from "../system/files.ts";
import { createLiveControl } from "../operations/control/processes.ts";
import type { PodRoutes } from "../operations/machines/controller.ts";
import { followRoster } from "../operations/machines/follower.ts";
import { ownAddressOf } from "../operations/machines/readdress.ts";
import type { VirtualIp } from "../operations/machines/virtual_ip.ts";
import { topologyOf, workersOf } from "../model/topology.ts";
import { clusterNetworkOf, createNetworkLauncher } from "../host/network/pod_network.ts";
import { Reflector } from "../host/network/reflector.ts";
import { findInterfaceByAddress } from "../host/network/virtual_ip.ts";
import { forwardPort } from "../host/rootless/port_forward.ts";
import { startMachinesInstance } from "../wiring/machines.ts";
import { type EntryContext, runEntry } from "./_entry.ts";

export function machines(entry: EntryContext): Component {
  const { spec, platform } = entry;
  const instance = startMachinesInstance(entry, podRoutesOf(entry), certificates, virtualIpOf(entry));
  if (spec.roster === undefined && spec.joined === undefined) return instance;
  const stopped = new AbortController();
  void followRoster(createLiveControl(spec.name, platform), stopped.signal);
  return {
    ready: instance.ready,
    stop() {
      stopped.abort();
      return instance.stop();
    },
  };
}

function virtualIpOf({ spec, instance, platform, dataDirectory }: EntryContext): VirtualIp | undefined {
  const { virtualIp: address, listen } = spec;
  if (address === undefined || listen === undefined) return undefined;
  const launcher = createNetworkLauncher(`${dataDirectory}/data/${instance.name}/virtual-ip`, platform);
  const deps = async () => ({ launcher: await launcher, disk: platform.disk });
  const onLink = () => {
    const link = findInterfaceByAddress(listen);
    if (link === undefined) throw new Error(`this machine does not have the address ${listen}`);
    return { address, link };
  };
  // The local balancer also reaches other machines, so the virtual IP works as long as its Lease can be renewed.
  const ends = { from: `tcp:${address}:${topologyOf(spec).local.apiPort}`, to: `tcp:127.0.0.1:${spec.port}` };
  return {
    hold: async (seconds) => (await import("../../containers/mod.ts")).acquireAddress(onLink(), seconds, await deps()),
    release: async () => (await import("../../containers/mod.ts")).releaseAddress(onLink(), await deps()),
    listen: () => forwardPort(ends, platform.network),
  };
}

function podRoutesOf({ spec, currentSpec, instance, platform, dataDirectory }: EntryContext): PodRoutes {
  const directory = `${dataDirectory}/data/${instance.name}/network`;
  const launcher = () => createNetworkLauncher(directory, platform);
  const reflector = new Reflector(`${directory}/reflector`, platform);
  return {
    ensureReflector: () => reflector.ensure(currentSpec()),
    async open(neighbour, joinedFrom) {
      const { LaunchError, addPeerRoute, addTunnelRoute } = await import("../../containers/mod.ts");
      const deps = { launcher: await launcher() };
      const machine = must(ownAddressOf(spec) ?? joinedFrom, "a machine with neighbours has an address");
      const tunnel = () => addTunnelRoute(neighbour, { machine, nodeAddress: workersOf(spec)[0]?.address }, deps);
      try {
        // The kernel refuses a direct route to a machine behind a router.
        await (neighbour.needsVxlan ? tunnel() : addPeerRoute(neighbour, machine, deps).catch((error) => {
          if (!(error instanceof LaunchError)) throw error;
          return tunnel();
        }));
        return null;
      } catch (error) {
        if (!(error instanceof LaunchError)) throw error;
        return `pods of ${neighbour.node} are unreachable: the way to ${neighbour.machine} needs VXLAN, which failed (${error.message})`;
      }
    },
    async close(neighbour) {
      const { removePeerRoute } = await import("../../containers/mod.ts");
      await removePeerRoute(neighbour, { launcher: await launcher() });
    },
    async admit(peers) {
      await writeTransientFile(clusterPaths.peers, JSON.stringify(peers));
      await (await clusterNetworkOf(spec, `${directory}/shared`, platform))?.setUp();
    },
  };
}

if (import.meta.main) await runEntry(machines);
