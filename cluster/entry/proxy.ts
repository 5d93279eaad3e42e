import type { Watch } from "../../platform/async/mod.ts";
import { openNetfilter, openNetlinkMonitor } from "../../platform/deno/mod.ts";
import type { Component } from "../../platform/mod.ts";
import { cidrMatcher, type KernelOptions, type Proxy, startProxy } from "../../proxy/mod.ts";
import { clusterPaths } from "../directory/paths.ts";
import { hasCniNetwork, hasOwnPodNetwork } from "../model/runtimes.ts";
import { podRangesOf, readMachineNetwork } from "../host/network/pod_network.ts";
import { controlPlanePorts } from "../model/system_pods.ts";
import { controlPlaneCidr, loadBalancerCidr, nodeOfPod, serviceCidr, simulatedRange } from "../model/addresses.ts";
import { apiTransport, componentClient } from "../wiring/clients.ts";
import { proxyFaultsOf } from "../wiring/faults.ts";
import { type EntryContext, readIdentity, runEntry } from "./_entry.ts";
import { withMetrics } from "./_serving.ts";
import { must } from "../../base/assert.ts";
import { setUpWorkerNetwork } from "./_network.ts";

/** A proxy in its own process may start before the kubelet, so it sets up the network too. The kubelet then maintains it. */
export async function proxy(entry: EntryContext, networkSetUp = setUpWorkerNetwork(entry)): Promise<Component> {
  const { spec, instance, platform } = entry;
  const worker = must(instance.worker, "a proxy runs on a worker");
  const config = { nodeName: worker.node, nodeAddress: worker.address, ...simulatedRange(spec), timers: {} };
  const deps = {
    client: componentClient(entry, "proxy", apiTransport(entry, { tls: readIdentity("proxy") }), "msgpack"),
    ...platform,
  };
  const network = await networkSetUp;
  if (network === null) return await withMetrics(entry, followingFaults(entry, startProxy(config, deps)));
  const { listenPort } = network.capabilities;
  const isServed = cidrMatcher([serviceCidr(spec), loadBalancerCidr(spec), controlPlaneCidr(spec)]);
  const node = {
    nodeOf: (address: string) => isServed(address) ? null : nodeOfPod(spec, address),
    listenPort: (address: string, port: number) => isServed(address) ? listenPort(port) : null,
  };
  const more = {
    podClient: deps.client,
    // A pod's connection to the API has the faults of that pod, and not those of the proxy that happens to relay it.
    ...hasOwnPodNetwork(spec) && { network: { ...platform.network, streams: entry.directStreams } },
    watchMachine: (changed: () => void) => watchMachine(entry, changed),
    ...await kernelOf(entry),
  };
  const portsBySpec = new WeakMap<EntryContext["spec"], ReturnType<typeof controlPlanePorts>>();
  const forwards = () => portsBySpec.getOrInsertComputed(entry.currentSpec(), controlPlanePorts);
  const started = startProxy({ ...config, network: node, forwards }, { ...deps, ...more });
  return await withMetrics(entry, followingFaults(entry, started));
}

/** Watches the directories of the spec and of the files that list other machines and linked clusters. */
function watchMachine({ dataDirectory, platform: { disk } }: EntryContext, changed: () => void): Watch | undefined {
  if (disk.watch === undefined) return undefined;
  using watches = new DisposableStack();
  for (const directory of [dataDirectory, `${dataDirectory}/${clusterPaths.run}`]) {
    watches.adopt(disk.watch(directory, changed), (watch) => watch.close());
  }
  const opened = watches.move();
  return { close: () => opened.dispose() };
}

function followingFaults({ faults, instance, currentSpec }: EntryContext, proxy: Proxy): Component {
  const unfollow = faults.follow((table) => proxy.setFaults(proxyFaultsOf(table, instance, currentSpec())));
  return { ready: proxy.ready, stop: () => (unfollow(), proxy.stop()) };
}

/** Returns the kernel dependencies, or none with an external CNI, which handles packets and NetworkPolicies itself. */
async function kernelOf({ spec, currentSpec, reportRole }: EntryContext): Promise<{ kernel?: KernelOptions }> {
  if (hasCniNetwork(spec)) return {};
  return {
    kernel: {
      mode: spec.proxyMode ?? "userspace", // See ADR 41.
      ranges: await podRangesOf(spec),
      open: openNetfilter,
      readMachine: () => readMachineNetwork(currentSpec()),
      events: {
        watchTables: async (changed) => (await openNetlinkMonitor("nftables")).watch(changed),
        address: `unix:${clusterPaths.proxyWriter}`,
      },
      report: (problem) => reportRole("", problem),
    },
  };
}

if (import.meta.main) await runEntry(proxy);
