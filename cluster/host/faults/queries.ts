/** Reads from a table of faults the condition of one component or node. */
import type { ClockCondition } from "../../../platform/faults/mod.ts";
import type { Fault, FaultTable, Outage, PacketFault, Shutdown } from "./table.ts";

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

/** Returns the nodes that are in the first stage of a shutdown, and their periods. */
export function shutdownsOf({ faults }: FaultTable): Map<string, Shutdown> {
  return new Map(faults.flatMap(({ shutdown }) => shutdown?.nodes.map((node) => [node, shutdown] as const) ?? []));
}

/** The components that faults keep from running. */
export interface Holds {
  /** They are killed. */
  readonly down: ReadonlySet<string>;
  /** The components of `down` whose exit nobody may react to, because their machine has lost power. */
  readonly withoutPower?: ReadonlySet<string>;
  /** They get SIGTERM, and have this many milliseconds to exit. */
  readonly stopping?: ReadonlyMap<string, number>;
}

export function holdsOf(table: FaultTable): Holds {
  const stopping = table.faults.flatMap(({ shutdown }) =>
    shutdown?.components?.map((name) => [name, shutdown.regularMs + shutdown.criticalMs] as const) ?? []
  );
  return {
    down: namesIn(table, "component", "down", "off"),
    withoutPower: namesIn(table, "component", "off"),
    stopping: new Map(stopping),
  };
}

/** Returns the nodes that a shutdown has switched off. */
export function nodesOffAfterShutdown(table: FaultTable): string[] {
  return outagesOf(table, "node", "off").filter(({ hasSynced }) => hasSynced).map(({ name }) => name);
}

export function delaysPackets({ packets = [] }: Fault): boolean {
  return packets.some(({ delayMs, jitterMs }) => delayMs + jitterMs > 0);
}

export function clockConditionOf({ faults }: FaultTable, component: string): ClockCondition | null {
  const own = faults.flatMap(({ clocks = [] }) => clocks.filter((each) => each.component === component));
  return own.length === 0 ? null : {
    offsetMs: own.reduce((sum, { offsetMs }) => sum + offsetMs, 0),
    drift: own.reduce((rate, { drift }) => rate * (1 + drift), 1) - 1,
  };
}

/** Whether a fault selects pods, so that it may have to reach one that is about to start. */
export function selectsPods({ faults }: Pick<FaultTable, "faults">): boolean {
  return faults.some(({ intent }) => intent?.targets.some((side) => /(^|,)pod\//.test(side)));
}

/** Whether a fault's own words include this selector, such as `pod/app=web`, in this namespace. */
export function hasSelector({ intent }: Fault, selector: string, namespace: string): boolean {
  if (selector.startsWith("pod/") && (intent?.options.namespace ?? "default") !== namespace) return false;
  return intent?.targets.some((side) => `,${side},`.includes(`,${selector},`)) ?? false;
}

/** Returns the outages of the nodes that are off without having shut down. */
export function powerLossesOf(table: FaultTable): Outage[] {
  return outagesOf(table, "node", "off").filter(({ hasSynced }) => !hasSynced);
}
