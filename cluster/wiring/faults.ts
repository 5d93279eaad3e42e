/** Tells kubelets and proxies what the table of faults means for them. */
import type { SimulatedFaults } from "../../kubelet/mod.ts";
import type { ProxyFaults } from "../../proxy/mod.ts";
import {
  connectionConditionOf,
  type FaultFeed,
  type FaultTable,
  impairedComponents,
  namesIn,
} from "../host/faults/mod.ts";
import { type ClusterSpec, type Instance, instancesOf } from "../model/mod.ts";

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

export function proxyFaultsOf(table: FaultTable, { name }: Instance, spec: ClusterSpec): ProxyFaults {
  const instances = instancesOf(spec);
  const proxies = instances.filter(({ kind }) => kind === "proxy").map((each) => each.name);
  const impaired = impairedComponents(table, instances);
  const conditionOf = connectionConditionOf(table);
  return {
    // If every proxy has a fault, they serve what they last knew, as in Kubernetes.
    yieldsToOthers: impaired.has(name) && proxies.some((each) => !impaired.has(each)),
    isCut: (client, endpoint) => conditionOf(client, endpoint)?.cut === true,
  };
}
