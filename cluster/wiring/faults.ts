/** Tells kubelets and proxies what the table of faults means for them. */
import type { ShutdownPeriods, ShutdownRequests, SimulatedFaults } from "../../kubelet/mod.ts";
import type { ProxyFaults } from "../../proxy/mod.ts";
import type { FaultFeed, FaultTable } from "../host/faults/mod.ts";
import {
  connectionConditionOf,
  namesIn,
  nodesOffAfterShutdown,
  servingProxies,
  shutdownsOf,
} from "../host/faults/mod.ts";
import {
  type ClusterSpec,
  hasOwnPodNetwork,
  type Instance,
  instancesOf,
  nodeOfPod,
  probeSourceAddress,
  workersOf,
} from "../model/mod.ts";

export function simulatedFaultsOf(feed: FaultFeed): SimulatedFaults {
  return {
    powerLostAtMs: (node) => feed.table.powerLostAtMs[node],
    follow: (follower) =>
      feed.follow((table) =>
        follower({
          silentNodes: namesIn(table, "node"),
          killedPods: namesIn(table, "pod", "killed"),
          nodesWithoutPower: namesIn(table, "node", "off"),
        })
      ),
  };
}

export function shutdownRequestsOf(feed: FaultFeed): ShutdownRequests {
  // A kubelet sees the table that switches it off, and must not take that for a cancellation.
  function periodsOf(table: FaultTable) {
    const off = nodesOffAfterShutdown(table).map((node) => [node, { regularMs: 0, criticalMs: 0 }] as const);
    return new Map<string, ShutdownPeriods>([...off, ...shutdownsOf(table)]);
  }
  return {
    follow: (follower) => feed.follow((table) => follower(periodsOf(table), table.podStop)),
    reportShutDown: (node) => feed.reportShutDown(node),
  };
}

export function proxyFaultsOf(table: FaultTable, { name, worker }: Instance, spec: ClusterSpec): ProxyFaults {
  const serving = servingProxies(table, instancesOf(spec));
  const conditionOf = connectionConditionOf(table);
  function exemptSourceFor(endpoint: string): string | undefined {
    // The kernel counts a proxy's connections as the host's, and its datagrams as those of its node.
    const isBehindFault = conditionOf(null, endpoint) !== null ||
      conditionOf(worker?.address ?? null, endpoint) !== null;
    if (!isBehindFault || !hasOwnPodNetwork(spec)) return undefined;
    const isOwnPod = workersOf(spec).some(({ node }) => node === nodeOfPod(spec, endpoint));
    return isOwnPod ? probeSourceAddress(spec) : undefined;
  }
  return { yieldsToOthers: serving.length > 0 && !serving.includes(name), conditionOf, exemptSourceFor };
}
