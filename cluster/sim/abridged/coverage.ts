/** The faults that an abridged simulation can stand for. */
import { silentApiServerMs } from "../../../client/mod.ts";
import type { FaultTable } from "../../host/faults/mod.ts";
import { namesIn } from "../../host/faults/mod.ts";
import { type ClusterSpec, instancesOf, timersOf } from "../../model/mod.ts";
import { maxWorkersForExactFailover } from "../limits.ts";

/** Returns the faults of links between processes that have power. A loss of power cuts a machine's links too. */
export function linkFaultsOf(table: FaultTable): FaultTable["links"] {
  const off = namesIn(table, "component", "off");
  return table.links.filter(({ from, to }) => !off.has(from) && !off.has(to));
}

/** Returns why these faults need the full simulation, or null if they do not. */
export function whyFaultsNeedFull(table: FaultTable, spec: ClusterSpec): string | null {
  const { faults } = table;
  const instances = instancesOf(spec);
  const namesOf = (kind: string) => new Set(instances.filter((each) => each.kind === kind).map(({ name }) => name));
  const members = namesOf("store");
  const servers = namesOf("apiserver");
  const shared = members.union(servers);
  const clocks = faults.flatMap(({ clocks = [] }) => clocks);
  const outages = faults.flatMap(({ outages = [] }) => outages)
    .filter(({ scope, name }) => scope === "component" && shared.has(name));
  if (
    linkFaultsOf(table).some(({ from, to }) => shared.has(from) && shared.has(to)) ||
    clocks.some(({ component }) => shared.has(component)) || outages.some(({ state }) => state !== "off")
  ) return "a fault reaches the store or an apiserver";
  if (faults.some(({ shutdown }) => shutdown?.hasControlPlane)) return "a control plane is shut down";
  if (outages.length === 0) return null;
  const lost = new Set(outages.map(({ name }) => name));
  if (2 * lost.intersection(members).size >= members.size) return "the store loses its quorum";
  // The apiserver that each client happens to use would decide for how long its watches stand still.
  const { heartbeatMs } = timersOf(spec.timers, spec.timerOverrides).node;
  if (heartbeatMs < silentApiServerMs && spec.workers <= maxWorkersForExactFailover) {
    return "a control plane is lost, and a change of apiserver takes longer than a heartbeat";
  }
  return null;
}
