import { type FaultTable, impairedComponents, namesIn, noFaults } from "../../cluster/host/faults/mod.ts";
import type { Instance } from "../../cluster/model/mod.ts";

export type NodeLoss = "off" | "paused" | "cut off";

/** Returns the nodes that faults have taken from the cluster, whatever their status still says. */
export function lostNodesOf(table: FaultTable, instances: readonly Instance[]): Map<string, NodeLoss> {
  // A slow or lossy node is still there.
  const cuts = { ...noFaults, links: table.links.filter(({ cut, lossRate }) => cut || lossRate >= 1) };
  const silent = impairedComponents(cuts, instances).union(namesIn(table, "component", "down", "off", "paused"));
  const lost = new Map<string, NodeLoss>();
  for (const { name, kind, worker } of instances) {
    if (kind === "kubelet" && worker !== null && silent.has(name)) lost.set(worker.node, "cut off");
  }
  for (const loss of ["cut off", "paused", "off"] as const) {
    for (const node of namesIn(table, "node", loss)) lost.set(node, loss);
  }
  return lost;
}
