/**
 * Says who can reach whom under a table of faults. The proxies, the balancer, the model of traffic and the demo ask
 * these functions, and the kernel's rules and the components' links are written from the same rows of the table.
 */
import { parseIpv4, parseIpv4Range } from "../../../base/ip.ts";
import { combineConditions, type LinkCondition } from "../../../platform/faults/mod.ts";
import type { Instance } from "../../model/mod.ts";
import { namesIn, packetFaultsOf } from "./queries.ts";
import { type FaultTable, noFaults, withFaults } from "./table.ts";

/**
 * A party is a component's name, or the address of a pod, a node or an apiserver as pods dial it. A client outside the
 * cluster is null. The result combines the faults of both directions, and is null if there are none.
 */
export type ConnectionCondition = (client: string | null, server: string) => LinkCondition | null;

export function connectionConditionOf(table: FaultTable): ConnectionCondition {
  const links = new Map(table.links.map((link) => [`${link.from} ${link.to}`, link]));
  const packets = packetFaultsOf(table).map((fault) => ({
    fault,
    from: matcherOf(fault.from),
    to: matcherOf(fault.to),
  }));

  function faultsOfDirection(source: string | null, destination: string | null): LinkCondition[] {
    const link = links.get(`${source} ${destination}`);
    if (link !== undefined) return [link];
    // An end without ranges stands for every address outside the other end.
    return packets
      .filter(({ from, to }) => (from?.(source) ?? !to?.(source)) && (to?.(destination) ?? !from?.(destination)))
      .map(({ fault }) => fault);
  }

  return (client, server) => {
    if (links.size + packets.length === 0) return null;
    const faults = [...faultsOfDirection(client, server), ...faultsOfDirection(server, client)];
    if (faults.length === 0) return null;
    const { cut, delayMs, jitterMs, lossRate } = faults.reduce(combineConditions);
    return { cut: cut || lossRate >= 1, delayMs, jitterMs, lossRate };
  };
}

function matcherOf(cidrs: readonly string[] | null): ((address: string | null) => boolean) | null {
  const ranges = cidrs?.flatMap((cidr) => parseIpv4Range(cidr) ?? []);
  return ranges === undefined ? null : (address) => {
    const number = parseIpv4(address ?? "") ?? -1;
    return ranges.some(({ first, last }) => first <= number && number <= last);
  };
}

type Named = readonly { readonly name: string }[];

function namesMatching(pattern: RegExp, components: Named): string[] {
  return components.map(({ name }) => name).filter((name) => pattern.test(name));
}

/** Returns the apiservers that no fault of the network separates from a majority of the store. */
function apiServersWithQuorum(conditionOf: ConnectionCondition, components: Named): string[] {
  const stores = namesMatching(/^store-\d+$/, components);
  return namesMatching(/^apiserver-\d+$/, components).filter((name) =>
    stores.length === 0 || 2 * stores.filter((store) => conditionOf(name, store)?.cut).length < stores.length
  );
}

/** Returns the components that do not run as usual, or have no sound link to an apiserver that can serve them. */
export function impairedComponents(table: FaultTable, components: Named): Set<string> {
  const conditionOf = connectionConditionOf(table);
  // A zone that is cut off keeps its apiserver, which is of no use without a majority of the store.
  const candidates = [apiServersWithQuorum(conditionOf, components), namesMatching(/^apiserver-\d+$/, components)];
  // The apiserver of an all-in-one cluster has no process of its own.
  const apiServers = candidates.find(({ length }) => length > 0) ?? ["apiserver-0"];
  const linked = new Set(table.links.flatMap(({ from, to }) => [from, to]));
  const cutOff = linked.values().filter((name) => apiServers.every((server) => conditionOf(name, server) !== null));
  return new Set([...namesIn(table, "component"), ...cutOff]);
}

/**
 * Returns the proxies that serve the Services of their machine: those that can hear the API. If none can, they are
 * those that heard it last, because a proxy that was cut off earlier knows only endpoints that may be long gone.
 */
export function servingProxies(table: FaultTable, instances: readonly Instance[]): string[] {
  const stopped = namesIn(table, "component", "down", "off", "paused");
  const running = instances.filter(({ kind, name }) => kind === "proxy" && !stopped.has(name)).map(({ name }) => name);
  const hasApiServers = instances.some(({ kind }) => kind === "apiserver");
  // A selector can yield a fault for each of thousands of simulated nodes, and none of those concerns a proxy.
  const faults = table.faults.filter(({ links = [], outages = [] }) =>
    links.length > 0 || outages.some(({ scope }) => scope === "component")
  ).map((fault) => ({ ...fault, packets: [] }));
  // The faults are in the order of their injection, so each shorter list is an earlier state of the cluster.
  for (let count = faults.length; count > 0 && running.length > 0; count--) {
    const earlier = withFaults(noFaults, faults.slice(0, count));
    if (hasApiServers && apiServersWithQuorum(connectionConditionOf(earlier), instances).length === 0) continue;
    const impaired = impairedComponents(earlier, instances);
    const sound = running.filter((name) => !impaired.has(name));
    if (sound.length > 0) return sound;
  }
  return running;
}

export type NodeLoss = "off" | "paused" | "cut off";

/** Returns the nodes that faults have taken from the cluster, whatever their status still says. */
export function lostNodesOf(table: FaultTable, instances: readonly Instance[]): Map<string, NodeLoss> {
  // A slow or lossy node is still there.
  const cutsOf = ({ links }: FaultTable) => ({ ...noFaults, links: links.filter(({ cut }) => cut) });
  const cuts = cutsOf(table);
  // Without a quorum, a zone's own apiserver is as good as any, but the zone that a fault has cut off is still lost.
  const hasQuorum = apiServersWithQuorum(connectionConditionOf(cuts), instances).length > 0;
  const single = hasQuorum
    ? []
    : table.faults.filter(({ links = [] }) => links.length > 0).map((fault) => cutsOf(withFaults(noFaults, [fault])));
  const silent = new Set([
    ...[cuts, ...single].flatMap((each) => [...impairedComponents(each, instances)]),
    ...namesIn(table, "component", "down", "off", "paused"),
  ]);
  const lost = new Map<string, NodeLoss>();
  for (const { name, kind, worker } of instances) {
    if (kind === "kubelet" && worker !== null && silent.has(name)) lost.set(worker.node, "cut off");
  }
  for (const loss of ["cut off", "paused", "off"] as const) {
    for (const node of namesIn(table, "node", loss)) lost.set(node, loss);
  }
  return lost;
}
