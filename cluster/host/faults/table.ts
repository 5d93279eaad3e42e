import { asRecord } from "../../../api/json_value.ts";
import {
  type ClockCondition,
  combineConditions,
  type DiskCondition,
  type LinkCondition,
  type LinkRule,
  rulesMax,
} from "../../../platform/faults/mod.ts";
import { describeLinks } from "./links.ts";

/** The injected faults. The supervisor owns the table, and each component holds the newest version it received. */
export interface FaultTable {
  /** Incremented on each change. */
  readonly version: number;
  readonly faults: readonly Fault[];
  /** The combined effect of all faults on each direction of a link. Components of earlier releases read only this. */
  readonly links: readonly LinkFault[];
  /** The combined effect of all faults on each disk. */
  readonly disks: readonly DiskFault[];
  /** When each node last lost power, on the wall clock. Simulated containers from before then are gone. */
  readonly powerLostAtMs: Readonly<Record<string, number>>;
  /** The pods whose containers must stop because the cluster does. A kubelet acknowledges the table once they have. */
  readonly podStop?: PodStop;
}

export interface PodStop {
  readonly group: "regular" | "critical";
  readonly periodMs: number;
}

/**
 * A planned shutdown that is under way. First the kubelets of its nodes end their regular pods and then their critical
 * ones. In a second stage, its components get SIGTERM, and have the sum of both periods to exit.
 */
export interface Shutdown {
  /** A stage has either nodes or components. */
  readonly nodes: readonly string[];
  readonly components?: readonly string[];
  readonly regularMs: number;
  readonly criticalMs: number;
  /** Whether a control plane will be switched off with the nodes. */
  readonly hasControlPlane: boolean;
}

/** One injected fault, which begins and ends as a whole. */
export interface Fault extends Owned, Partial<FaultEffects> {
  /** The verb of `chaos` that injects it. */
  readonly verb: string;
  /** The components, nodes, zones or pods that it was aimed at. */
  readonly targets: readonly string[];
  /** The pods that it selects by name or by label now. */
  readonly podUids?: readonly string[];
  /** The pods whose crash-test volumes a fault of disks reached when it was last planned. */
  readonly volumePodUids?: readonly string[];
  /** The description that `status` and `events` print. */
  readonly lines: readonly string[];
  /** A sentence for each part of the targets that the fault does not reach, such as their pods. */
  readonly unaffected?: readonly string[];
  /** The request, from which the effects are planned again when the cluster changes. Earlier releases have none. */
  readonly intent?: FaultIntent;
  /** Why the effects could not be planned again, and so may miss some of the intent's targets. */
  readonly problem?: string;
  /** How the machine has failed to carry out the effects for a time. */
  readonly lapse?: string;
  /** How long it lasts, by default until it is healed. With 0, it acts once and does not stay in the table. */
  readonly forMs?: number;
  /** When it ends, on the wall clock. The supervisor sets this. */
  readonly endsAtMs?: number;
}

/** A request for a fault, in words that keep their meaning: `leader` has become the name of the member that led. */
export interface FaultIntent {
  /** A list of targets, or for a fault of the network a list for each side. */
  readonly targets: readonly string[];
  readonly options: Readonly<Record<string, unknown>>;
  /** The targets that the words select, but that were healed or given another fault by name. */
  readonly healed?: readonly string[];
  /** The targets whose shutdown has ended the pods of their nodes, and has components left to stop. */
  readonly withoutPods?: readonly string[];
  /** The targets whose shutdown is over, so that they are off. */
  readonly shutDown?: readonly string[];
}

export interface FaultEffects {
  readonly links: readonly LinkRule[];
  readonly disks: readonly (DiskCondition & { readonly component: string })[];
  readonly volumes: readonly VolumeFault[];
  readonly clocks: readonly (ClockCondition & { readonly component: string })[];
  readonly outages: readonly Outage[];
  readonly packets: readonly PacketFault[];
  readonly shutdown: Shutdown;
}

/** A fault of the crash-test volumes that a node has mounted, or of those that one pod on it uses. */
export interface VolumeFault extends DiskCondition {
  readonly node: string;
  readonly podUid?: string;
}

/** A fault of the processes of a component, or of the containers of a node or a pod. */
export interface Outage {
  readonly scope: "component" | "node" | "pod";
  /** The name of the component or the node, or the pod's UID. */
  readonly name: string;
  /** The node of a pod. */
  readonly node?: string;
  /** A `killed` process is restarted as usual, unlike one that is `down` or `off`. Only a simulated node is `cut off`. */
  readonly state: typeof outageStates[number];
  /** The share of the time in which a `starved` process runs. */
  readonly share?: number;
  /** Whether a machine that is `off` has written its caches to disk, as after a shutdown. */
  readonly hasSynced?: boolean;
}

const outageStates = ["killed", "down", "off", "paused", "starved", "cut off"] as const;

/** A fault of the pods' packets in one direction, between CIDRs. Null stands for all addresses outside the other end. */
export interface PacketFault extends LinkCondition {
  readonly from: readonly string[] | null;
  readonly to: readonly string[] | null;
}

/** The fault's owner, used to scope healing: `user` for the command line, or the name of an experiment's run. */
interface Owned {
  readonly owner: string;
}

export type LinkFault = LinkRule & Owned;
export type DiskFault = FaultEffects["disks"][number] & Owned;

export type FaultChange =
  /** Earlier releases send and read only `links` and `disks`. {@linkcode addition} fills in all three. */
  | {
    readonly kind: "add";
    readonly links: readonly LinkFault[];
    readonly disks: readonly DiskFault[];
    readonly faults?: readonly Fault[];
  }
  /** Removes the faults of `owner`, or of every owner if it is null. The other fields narrow the choice. */
  | { readonly kind: "heal"; readonly owner: string | null; readonly verb?: string; readonly target?: string };

export const noFaults: FaultTable = { version: 0, faults: [], links: [], disks: [], powerLostAtMs: {} };

export function addition(faults: readonly Fault[]): FaultChange {
  return { kind: "add", ...combinedEffects(faults), faults };
}

/** Returns the key by which a new fault replaces an old one. The last target of a fault with an intent does not change. */
function targetKeyOf({ owner, verb, targets, intent }: Fault): string {
  return JSON.stringify([owner, verb, intent === undefined ? targets : targets.slice(-1)]);
}

/** Returns a key that a fault shares with a repetition of its command, and with those for the other targets of its words. */
export function wordsKeyOf({ owner, verb, targets, intent }: Fault): string {
  const { namespace = "default", oneWay = false } = intent?.options ?? {};
  return JSON.stringify([owner, verb, intent?.targets ?? targets, namespace, oneWay]);
}

/** Returns a fault's identity in the table. Two selectors that come to select the same target each have a fault of it. */
export function faultKeyOf(fault: Fault): string {
  return targetKeyOf(fault) + wordsKeyOf(fault);
}

/** Returns a key that the faults of one request share. They are planned again together, and end together. */
export function intentKeyOf(fault: Fault): string {
  const { owner, verb, intent, endsAtMs } = fault;
  return JSON.stringify([
    owner,
    verb,
    intent === undefined ? fault.targets : [intent.targets, intent.options],
    endsAtMs,
  ]);
}

/** Applies a change. A fault replaces its owner's fault of the same verb and targets, and combines with all others. */
export function applyFaultChange(table: FaultTable, change: FaultChange, nowMs: number): FaultTable {
  if (change.kind === "heal") {
    return withFaults(
      table,
      faultsWithout(table.faults, (fault) => isHealedBy(change, fault)),
    );
  }
  const added = (change.faults ?? faultsOfEarlierRelease(change))
    .map((fault) => fault.shutdown === undefined ? fault : stayingOff(fault, table))
    .map((fault) => fault.forMs === undefined ? fault : { ...fault, endsAtMs: nowMs + fault.forMs });
  const replaced = new Set(added.flatMap((fault) => [targetKeyOf(fault), wordsKeyOf(fault)]));
  const kept = faultsWithout(
    table.faults,
    (fault) => replaced.has(targetKeyOf(fault)) || replaced.has(wordsKeyOf(fault)),
  );
  return withFaults(withPowerLosses(table, nodesWithoutPower(added), nowMs), [...kept, ...added]);
}

/** A machine that has shut down does not boot for a second shutdown, which only sets how long it stays off. */
function stayingOff(fault: Fault, { faults }: FaultTable): Fault {
  const before = faults.find((each) => targetKeyOf(each) === targetKeyOf(fault) && each.outages !== undefined);
  if (before?.shutdown !== undefined) return before;
  if (before === undefined || fault.intent === undefined) return fault;
  const { shutdown: _, ...rest } = fault;
  const { lines, outages = [], links = [], packets = [] } = before;
  return { ...rest, lines, outages, links, packets, intent: { ...fault.intent, shutDown: fault.targets } };
}

/** Returns the table with the faults that the reconciler has planned, or the same table if they are the present ones. */
export function applyReplanned(table: FaultTable, faults: readonly Fault[], nowMs: number): FaultTable {
  const present = new Set(table.faults);
  if (faults.length === present.size && faults.every((fault) => present.has(fault))) return table;
  const newlyOff = nodesWithoutPower(faults).difference(nodesWithoutPower(table.faults));
  return withFaults(withPowerLosses(table, newlyOff, nowMs), faults);
}

function nodesWithoutPower(faults: readonly Fault[]): Set<string> {
  const outages = faults.flatMap(({ outages = [] }) => outages);
  return new Set(outages.filter(({ scope, state }) => scope === "node" && state === "off").map(({ name }) => name));
}

function withPowerLosses(table: FaultTable, nodes: ReadonlySet<string>, nowMs: number): FaultTable {
  const losses = Object.fromEntries([...nodes].map((name) => [name, nowMs]));
  return { ...table, powerLostAtMs: { ...table.powerLostAtMs, ...losses } };
}

/** The faults that remain of a request remember its removed targets, or the reconciler would break those again. */
function faultsWithout(faults: readonly Fault[], isRemoved: (fault: Fault) => boolean): Fault[] {
  const healedByIntent = Map.groupBy(faults.filter(isRemoved), intentKeyOf);
  return faults.filter((fault) => !isRemoved(fault)).map((fault) => {
    const names = healedByIntent.get(intentKeyOf(fault))?.flatMap(({ targets }) => targets);
    if (names === undefined || fault.intent === undefined) return fault;
    return { ...fault, intent: { ...fault.intent, healed: [...fault.intent.healed ?? [], ...names] } };
  });
}

export function isHealedBy({ owner, verb, target }: FaultChange & { kind: "heal" }, fault: Fault): boolean {
  return (owner === null || fault.owner === owner) && (verb === undefined || fault.verb === verb) &&
    (target === undefined || fault.targets.includes(target));
}

/** Returns the next version of the table, which holds these faults. */
export function withFaults({ version, powerLostAtMs, podStop }: FaultTable, faults: readonly Fault[]): FaultTable {
  return { version: version + 1, faults, ...combinedEffects(faults), powerLostAtMs, ...podStop && { podStop } };
}

function combinedEffects(faults: readonly Fault[]): Pick<FaultTable, "links" | "disks"> {
  const links = new Map<string, LinkFault>();
  const disks = new Map<string, DiskFault>();
  for (const { owner, ...effects } of faults) {
    for (const link of effects.links ?? []) {
      const key = `${link.from}\n${link.to}`;
      const before = links.get(key);
      const combined = { ...link, ...before && combineConditions(before, link), owner };
      // A component resends a lost segment only once, which would get it past a link that loses everything.
      links.set(key, { ...combined, cut: combined.cut || combined.lossRate >= 1 });
    }
    for (const disk of effects.disks ?? []) {
      const { component, full, stalled = false, delayMs = 0 } = disk;
      const before = disks.get(component);
      disks.set(component, {
        ...before,
        ...disk,
        component,
        owner,
        full: full || before?.full === true,
        stalled: stalled || before?.stalled === true,
        delayMs: delayMs + (before?.delayMs ?? 0),
      });
    }
  }
  return { links: [...links.values()], disks: [...disks.values()] };
}

function faultsOfEarlierRelease({ links, disks }: Pick<FaultTable, "links" | "disks">): Fault[] {
  return [
    ...[...Map.groupBy(links, ({ owner }) => owner)].map(([owner, links]) => {
      const lines = describeLinks(links);
      return { owner, verb: "partition", targets: lines, lines, links };
    }),
    ...disks.map((disk) => {
      const { owner, component } = disk;
      return { owner, verb: "disk-full", targets: [component], lines: [`${component} disk full`], disks: [disk] };
    }),
  ];
}

export function isEmpty(table: FaultTable): boolean {
  return table.faults.length === 0;
}

/** Returns a line or more for each fault. @param nowMs adds when each fault ends */
export function describeFaults({ faults }: Pick<FaultTable, "faults">, nowMs?: number): string[] {
  return faults.flatMap(({ lines, endsAtMs, problem, lapse, shutdown }) => {
    const remaining = endsAtMs === undefined || nowMs === undefined || shutdown !== undefined
      ? ""
      : `, for ${Math.max(0, Math.ceil((endsAtMs - nowMs) / 1_000))} s more`;
    const warning = problem === undefined ? "" : `; it may miss targets that have changed: ${problem}`;
    return lines.map((line) => line + remaining + warning + (lapse === undefined ? "" : `; ${lapse}`));
  });
}

/** Reads a table of this release or an earlier one. */
export function asFaultTable(value: unknown): FaultTable | null {
  const { version, links, disks, faults, powerLostAtMs, podStop } = asRecord(value);
  if (typeof version !== "number" || !isListOf(links, isLinkFault) || !isListOf(disks, isDiskFault)) return null;
  if (faults !== undefined && !isListOf(faults, isFault)) return null;
  const times = Object.entries(asRecord(powerLostAtMs)).map(([node, atMs]) => [node, Number(atMs)]);
  const all = faults ?? faultsOfEarlierRelease({ links, disks });
  return {
    version,
    faults: all,
    links,
    disks,
    powerLostAtMs: Object.fromEntries(times),
    ...isPodStop(podStop) && { podStop },
  };
}

export function asFaultChange(value: unknown): FaultChange | null {
  const { kind, owner, verb, target, links, disks, faults } = asRecord(value);
  if (kind === "heal" && (owner === null || typeof owner === "string")) {
    return { kind, owner, ...typeof verb === "string" && { verb }, ...typeof target === "string" && { target } };
  }
  if (kind !== "add" || !isListOf(links, isLinkFault) || !isListOf(disks, isDiskFault)) return null;
  if (faults === undefined) return { kind, links, disks };
  return isListOf(faults, isFault) ? { kind, links, disks, faults } : null;
}

function isListOf<T>(value: unknown, is: (each: unknown) => each is T): value is T[];
function isListOf(value: unknown, is: (each: unknown) => boolean): boolean;
function isListOf(value: unknown, is: (each: unknown) => boolean): boolean {
  return Array.isArray(value) && value.length <= rulesMax && value.every(is);
}

function isText(value: unknown): value is string {
  return typeof value === "string";
}

function isAmount(value: unknown): boolean {
  return Number.isFinite(value) && Number(value) >= 0;
}

function isFault(value: unknown): value is Fault {
  const { owner, verb, targets, lines, forMs = 0, links = [], disks = [], clocks = [], outages = [], packets = [] } =
    asRecord(value);
  const { unaffected = [], podUids = [], problem = "", lapse = "", intent, volumes = [], volumePodUids = [] } =
    asRecord(value);
  const { shutdown } = asRecord(value);
  return isText(owner) && isText(verb) && isListOf(targets, isText) && isListOf(lines, isText) && isAmount(forMs) &&
    isListOf(links, isLinkRule) && isListOf(disks, isDiskCondition) && isListOf(clocks, isClockCondition) &&
    isListOf(outages, isOutage) && isListOf(packets, isPacketFault) &&
    isListOf(unaffected, isText) && isListOf(podUids, isText) && isText(problem) && isText(lapse) &&
    isListOf(volumes, isVolumeFault) && isListOf(volumePodUids, isText) &&
    (intent === undefined || isIntent(intent)) && (shutdown === undefined || isShutdown(shutdown));
}

function isShutdown(value: unknown): boolean {
  const { nodes, components = [], regularMs, criticalMs } = asRecord(value);
  return isListOf(nodes, isText) && isListOf(components, isText) && isAmount(regularMs) && isAmount(criticalMs);
}

function isPodStop(value: unknown): value is PodStop {
  const { group, periodMs } = asRecord(value);
  return (group === "regular" || group === "critical") && isAmount(periodMs);
}

function isIntent(value: unknown): boolean {
  const { targets, options, healed = [], withoutPods = [], shutDown = [] } = asRecord(value);
  return isListOf(targets, isText) && typeof options === "object" && options !== null && isListOf(healed, isText) &&
    isListOf(withoutPods, isText) && isListOf(shutDown, isText);
}

function isLinkCondition(value: unknown): boolean {
  const { cut, delayMs, jitterMs, lossRate } = asRecord(value);
  return typeof cut === "boolean" && [delayMs, jitterMs, lossRate].every(isAmount);
}

function isLinkRule(value: unknown): boolean {
  const { from, to } = asRecord(value);
  return isText(from) && isText(to) && isLinkCondition(value);
}

function isLinkFault(value: unknown): value is LinkFault {
  return isLinkRule(value) && isText(asRecord(value).owner);
}

function isDiskCondition(value: unknown): boolean {
  const { component, full, delayMs = 0 } = asRecord(value);
  return isText(component) && typeof full === "boolean" && isAmount(delayMs);
}

function isVolumeFault(value: unknown): boolean {
  const { node, podUid = "", full, delayMs = 0 } = asRecord(value);
  return isText(node) && isText(podUid) && typeof full === "boolean" && isAmount(delayMs);
}

function isDiskFault(value: unknown): value is DiskFault {
  return isDiskCondition(value) && isText(asRecord(value).owner);
}

function isClockCondition(value: unknown): boolean {
  const { component, offsetMs, drift } = asRecord(value);
  return isText(component) && Number.isFinite(offsetMs) && Number.isFinite(drift) && Number(drift) > -1;
}

function isOutage(value: unknown): boolean {
  const { scope, name, state, share = 0 } = asRecord(value);
  return isText(scope) && isText(name) && outageStates.some((each) => each === state) && isAmount(share);
}

function isPacketFault(value: unknown): boolean {
  const { from, to } = asRecord(value);
  return [from, to].every((end) => end === null || isListOf(end, isText)) && isLinkCondition(value);
}

/** The owner of the faults that keep terminated machines off. No run heals them. */
export const terminationOwner = "termination";

/** Returns the nodes whose machines are gone for good. */
export function terminatedNodesOf({ faults }: FaultTable): Set<string> {
  const outages = faults.flatMap(({ owner, outages = [] }) => owner === terminationOwner ? outages : []);
  return new Set(outages.filter(({ scope }) => scope === "node").map(({ name }) => name));
}
