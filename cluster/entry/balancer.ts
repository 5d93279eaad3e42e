import type { Component } from "../../platform/mod.ts";
import { type BalancerConfig, startBalancer } from "../host/balancer/balancer.ts";
import { clusterPaths } from "../directory/paths.ts";
import { maxControlPlanes } from "../model/limits.ts";
import { ownMachine } from "../model/roster.ts";
import { hasControlPlane, numberedInstance, tcpEndpoint, topologyOf, type Worker } from "../model/topology.ts";
import { namesIn } from "../host/faults/queries.ts";
import { connectionConditionOf } from "../host/faults/reachability.ts";
import { withPortMappingServer } from "../host/network/port_server.ts";
import { withPodAccess } from "../host/rootless/pod_access.ts";
import { exportUnexplainedMemory } from "../host/supervisor/memory_watch.ts";
import { type EntryContext, readPkiFile, runEntry } from "./_entry.ts";
import { withMetrics } from "./_serving.ts";
import { type ClusterSpec, isRootless } from "../model/spec.ts";

export async function balancer(entry: EntryContext): Promise<Component> {
  const { spec, currentSpec, instance, timers, platform } = entry;
  const { address, apiPort } = topologyOf(spec).local;
  const outside = address === null ? [] : [`tcp:${address}:${apiPort}`];
  const balancer = startBalancer({
    listen: [
      tcpEndpoint(instance).address,
      ...(isRootless(spec) ? [`unix:${clusterPaths.apiSocket}`] : []),
      ...remoteApiServerAddresses(spec),
    ],
    listenOutside: isRootless(spec) ? [] : outside,
    backends: backendsOf(spec),
    currentBackends: () => backendsOf(currentSpec()),
    ca: readPkiFile("ca.crt"),
    timers: timers.balancer,
  }, platform);
  exportUnexplainedMemory(platform.metrics, entry.dataDirectory);
  const isBroken = ({ node, address }: Worker) =>
    namesIn(entry.faults.table, "node", "paused").has(node) ||
    connectionConditionOf(entry.faults.table)(null, address)?.cut === true;
  // Only a configuration file makes such mappings, so none appears while the balancer runs.
  const loadBalancers = spec.ports?.some(({ loadBalancer }) => loadBalancer)
    ? (await import("./_load_balancers.ts")).watchLoadBalancers(entry)
    : undefined;
  return await withMetrics(
    entry,
    withPodAccess(withPortMappingServer(balancer, { currentSpec, isBroken, loadBalancers }, platform), spec, platform),
  );
}

/** Returns this machine's apiservers and the balancers of the other control-plane machines. */
function backendsOf(spec: ClusterSpec): BalancerConfig["backends"] {
  const { local, machines } = topologyOf(spec);
  return machines.filter(hasControlPlane).flatMap((machine) => {
    const isRemote = machine !== local;
    const urls = isRemote
      ? [`https://${machine.address}:${machine.apiPort}`]
      : machine.instances.filter(({ kind }) => kind === "apiserver").map(({ address }) => address);
    return urls.map((url) => ({ url, address: tcpEndpoint({ address: url }).address, isRemote }));
  });
}

/** Returns the addresses of other machines' apiservers, including future ones, on which this balancer listens. */
function remoteApiServerAddresses(spec: ClusterSpec): string[] {
  if (spec.joined === undefined && spec.roster === undefined) return [];
  const own = ownMachine(spec)?.controlPlanes ?? [];
  return Array.from({ length: maxControlPlanes }, (_, number) => number).filter((number) => !own.includes(number))
    .map((number) => tcpEndpoint(numberedInstance(spec, "apiserver", number)).address);
}

if (import.meta.main) await runEntry(balancer);
