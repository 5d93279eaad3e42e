/** Reads from a table of faults the condition of one component, node or connection. */
import { parseIpv4, parseIpv4Range } from "../../../base/ip.ts";
import { type ClockCondition, combineConditions, type LinkCondition } from "../../../platform/faults/mod.ts";
import type { FaultTable, Outage, PacketFault } from "./table.ts";

/** A starved process is stopped and continued once in this time. */
export const starvationPeriodMs = 100;

export function outagesOf({ faults }: FaultTable, scope: Outage["scope"], ...states: Outage["state"][]): Outage[] {
  return faults.flatMap(({ outages = [] }) =>
    outages.filter((each) => each.scope === scope && (states.length === 0 || states.includes(each.state)))
  );
}

export function namesIn(table: FaultTable, scope: Outage["scope"], ...states: Outage["state"][]): Set<string> {
  return new Set(outagesOf(table, scope, ...states).map(({ name }) => name));
}

export function packetFaultsOf({ faults }: FaultTable): PacketFault[] {
  return faults.flatMap(({ packets = [] }) => packets);
}

export function clockConditionOf({ faults }: FaultTable, component: string): ClockCondition | null {
  const own = faults.flatMap(({ clocks = [] }) => clocks.filter((each) => each.component === component));
  return own.length === 0 ? null : {
    offsetMs: own.reduce((sum, { offsetMs }) => sum + offsetMs, 0),
    drift: own.reduce((rate, { drift }) => rate * (1 + drift), 1) - 1,
  };
}

/** Returns the components that do not run as usual, or have no sound link to an apiserver that can serve them. */
export function impairedComponents(table: FaultTable, components: readonly { readonly name: string }[]): Set<string> {
  const named = (pattern: RegExp) => components.map(({ name }) => name).filter((name) => pattern.test(name));
  const [stores, all] = [named(/^store-\d+$/), named(/^apiserver-\d+$/)];
  const isCut = (a: string, b: string) =>
    table.links.some(({ from, to, cut, lossRate }) =>
      (cut || lossRate >= 1) && (from === a && to === b || from === b && to === a)
    );
  // A zone that is cut off keeps its apiserver, which is of no use without a majority of the store.
  const serving = all.filter((name) => 2 * stores.filter((store) => isCut(name, store)).length < stores.length);
  // The apiserver of an all-in-one cluster has no process of its own.
  const apiServers = [serving, all].find(({ length }) => length > 0) ?? ["apiserver-0"];
  const ends = table.links.flatMap(({ from, to }) => [[from, to], [to, from]] as const);
  const cutOff = [...Map.groupBy(ends, ([name]) => name)]
    .filter(([, links]) => apiServers.every((server) => links.some(([, peer]) => peer === server)));
  return new Set([...namesIn(table, "component"), ...cutOff.map(([name]) => name)]);
}

/** The address of a client outside the cluster is null. */
export type ConnectionCondition = (client: string | null, server: string) => LinkCondition | null;

/** Returns a function that combines the faults of a connection's packets in both directions, or gives null. */
export function connectionConditionOf(table: FaultTable): ConnectionCondition {
  const faults = packetFaultsOf(table).map((fault) => ({
    fault,
    from: matcherOf(fault.from),
    to: matcherOf(fault.to),
  }));
  return (client, server) => {
    let condition: LinkCondition | null = null;
    for (const [source, destination] of [[client, server], [server, client]] as const) {
      for (const { fault, from, to } of faults) {
        if (!(from?.(source) ?? !to?.(source)) || !(to?.(destination) ?? !from?.(destination))) continue;
        condition = condition === null ? fault : combineConditions(condition, fault);
      }
    }
    return condition;
  };
}

function matcherOf(cidrs: readonly string[] | null): ((address: string | null) => boolean) | null {
  const ranges = cidrs?.flatMap((cidr) => parseIpv4Range(cidr) ?? []);
  return ranges === undefined ? null : (address) => {
    const number = parseIpv4(address ?? "") ?? -1;
    return ranges.some(({ first, last }) => first <= number && number <= last);
  };
}
