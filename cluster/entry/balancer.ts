import type { Component } from "../../platform/mod.ts";
import { type BalancerConfig, startBalancer } from "../components/balancer.ts";
import { layout } from "../home.ts";
import { maxControlPlanes } from "../model/limits.ts";
import { hasControlPlane, tcpEndpoint, topologyOf } from "../model/topology.ts";
import { withMappings } from "../network/port_mappings.ts";
import { type Entry, readPkiFile, runEntry } from "./_entry.ts";
import { withMetrics } from "./_serving.ts";
import { type ClusterSpec, isRootless } from "../model/spec.ts";

export async function balancer(entry: Entry): Promise<Component> {
  const { spec, currentSpec, instance, timers, platform } = entry;
  const { address, apiPort } = topologyOf(spec).local;
  const outside = address === null ? [] : [`tcp:${address}:${apiPort}`];
  const balancer = startBalancer({
    listen: [
      tcpEndpoint(instance).address,
      ...(isRootless(spec) ? [`unix:${layout.apiSocket}`] : outside),
      ...remoteApiServerAddresses(spec),
    ],
    backends: backendsOf(spec),
    currentBackends: () => backendsOf(currentSpec()),
    ca: readPkiFile("ca.crt"),
    timers: timers.balancer,
  }, platform);
  return await withMetrics(entry, withMappings(balancer, currentSpec, platform));
}

/** The apiservers of this machine, and the balancers of other machines that have some. */
function backendsOf(spec: ClusterSpec): BalancerConfig["backends"] {
  const { local, machines } = topologyOf(spec);
  const urls = machines.filter(hasControlPlane).flatMap((machine) =>
    machine === local
      ? machine.instances.filter(({ kind }) => kind === "apiserver").map(({ address }) => address)
      : [`https://${machine.address}:${machine.apiPort}`]
  );
  return urls.map((url) => ({ url, address: tcpEndpoint({ address: url }).address }));
}

/** Whoever dials an apiserver of another machine reaches this balancer. That machine may get more at any time. */
function remoteApiServerAddresses(spec: ClusterSpec): string[] {
  const { local, machines } = topologyOf({ ...spec, controlPlanes: maxControlPlanes });
  return machines.flatMap((machine) => machine === local ? [] : machine.instances)
    .filter(({ kind }) => kind === "apiserver").map((each) => tcpEndpoint(each).address);
}

if (import.meta.main) await runEntry(balancer);
