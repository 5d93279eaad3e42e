/** Records when each fault of a run took effect, and watches the election that follows it. */
import { parseTime } from "../../../api/time.ts";
import type { LeaseObject } from "../../../client/mod.ts";
import {
  type ComponentState,
  type Fault,
  faultKinds,
  type FaultRequest,
  namesIn,
  noFaults,
  wordsKeyOf,
} from "../../../cluster/host/faults/mod.ts";
import { components, type Instance, timersOf } from "../../../cluster/model/mod.ts";
import { poll } from "../../../platform/async/mod.ts";
import { holderNameOf } from "../../objects/leases.ts";
import { ofStoreElection } from "../analysis/causes.ts";
import type { FaultSpan } from "../analysis/lanes.ts";
import { leaderPollMs, recoveryMaxMs } from "../clients/limits.ts";
import { rolePeriodMs } from "../limits.ts";
import type { ClusterView } from "../observers/cluster_view.ts";
import { storeStates } from "../observers/recovery.ts";
import type { Timeline } from "../observers/timeline.ts";
import type { FaultRecord, Span } from "../recording/rows.ts";
import { componentsOf, type Subject } from "../subjects/subject.ts";
import type { FaultTimes } from "../traffic/lease_samples.ts";
import type { StepTarget } from "./step_targets.ts";

/** Polling costs the simulator more than it would gain in resolution. */
const virtualPollMs = 25;
const abridgedElectionTimeouts = 6;

const pastTenses: Readonly<Record<string, string>> = {
  kill: "killed",
  pause: "paused",
  partition: "partitioned",
  delay: "delayed",
  starve: "starved",
  shutdown: "shut down",
};

type OpenRecord = { -readonly [Field in keyof FaultRecord]: FaultRecord[Field] };

/** A fault that is about to be injected. */
export interface ComingFault {
  /** The leader of the store, if the fault reaches one of its members. */
  readonly storeLeader: ComponentState | undefined;
  /** Is called once the fault is in effect. @param appliedAtMs since when, on the wall clock, if the subject says */
  injected(appliedAtMs: number | undefined): void;
}

export class FaultLog implements FaultTimes {
  readonly #subject: Subject;
  readonly #view: ClusterView;
  readonly #timeline: Timeline;
  readonly #signal: AbortSignal;
  readonly records: OpenRecord[] = [];
  /** The faults by the components that they are aimed at. `key` is that of the fault's words. */
  readonly spans: (Omit<FaultSpan, "toMs"> & { toMs: number; readonly key: string })[] = [];
  readonly hindrancesAtMs: number[] = [];
  /** Is called with the states of the members, as often as they are read while an election is watched. */
  onStates: (states: readonly ComponentState[]) => void = () => {};
  /** Is called when a fault has taken effect. */
  onInjected: () => void = () => {};
  /** The last fault of the store, until the members' logs have been read for it. */
  #unread: { readonly record: OpenRecord; readonly wallMs: number } | undefined;
  #storeWatch = new AbortController();
  readonly #end = new AbortController();
  /** The watch of the election that the kill of a leader makes certain. */
  #certainElection: Promise<unknown> = Promise.resolve();
  #healedAtMs = -Infinity;
  /** The place among the store's members of a leader that is cut off from the others, and may still answer reads. */
  doubtedMember: number | undefined;

  constructor(
    { subject, view, timeline, signal }: {
      subject: Subject;
      view: ClusterView;
      timeline: Timeline;
      signal: AbortSignal;
    },
  ) {
    this.#signal = signal;
    this.#subject = subject;
    this.#view = view;
    this.#timeline = timeline;
  }

  get wrongClocks(): Span[] {
    return this.spans.filter(({ what }) => what === "clock");
  }

  /** Notes the state before a fault, so that nothing slow comes between the fault and its watch. */
  async expect({ verb }: FaultRequest, faults: readonly Fault[], targets: readonly StepTarget[]): Promise<ComingFault> {
    const { cluster, platform: { clock } } = this.#subject;
    await this.#readNotes();
    const named = aimedAt(verb, faults, targets);
    const instances = named.flatMap((each) => each.instances);
    // A shutdown names its components only in its second stage.
    const reached = new Set([
      ...faults.flatMap((fault) => [...componentsOf(fault)]),
      ...verb === "shutdown" ? instances.map(({ name }) => name) : [],
    ]);
    const members = cluster.instances.filter(({ kind }) => kind === "store");
    const hitsStore = members.some(({ name }) => reached.has(name));
    const storeLeader = hitsStore ? (await storeStates(cluster)).find(({ role }) => role === "leader") : undefined;
    const killed = namesIn({ ...noFaults, faults }, "component", "killed");
    const restarting = killed.size === 0 ? [] : await cluster.states({ withLeases: false });
    const hitsLeader = instances.some(({ name }) => name === storeLeader?.name);
    const holder = instances.find((each) => this.#holderOf(each) === each.name);
    // A paused leader is doubted only with a planted bug, so that a comparison with etcd has equal load.
    const isDoubted = verb === "partition" || verb === "pause" && cluster.spec.bug !== undefined;
    if (hitsLeader && isDoubted) this.doubtedMember = members.findIndex(({ name }) => name === storeLeader?.name);
    return {
      storeLeader,
      injected: (appliedAtMs) => {
        const wallMs = appliedAtMs ?? clock.now();
        const at = clock.monotonic() - Math.max(0, clock.now() - wallMs);
        const target = named.map(({ name }) => name).join(", ");
        const record: OpenRecord = { target, at, newLeader: null, notes: [], hasSettled: false };
        this.records.push(record);
        if (verb !== "clock") this.hindrancesAtMs.push(at);
        for (const fault of faults) this.#openSpan(fault, named, at);
        this.onInjected();
        for (const state of restarting) if (killed.has(state.name)) this.#watchRestart(state).catch(() => {});
        if (hitsStore) this.#unread = { record, wallMs };
        const closesConnections = verb === "kill" && named.some(({ kind }) => kind === "component");
        const watch = hitsStore
          ? this.#watchStore(record, storeLeader, { closesConnections, hitsLeader })
          : holder && this.#watchLease(record, holder, wallMs, verb === "kill" || verb === "shutdown");
        const ended = watch?.catch(() => {});
        if (verb === "kill" && ended && (hitsLeader || !hitsStore)) this.#certainElection = ended;
      },
    };
  }

  #openSpan(fault: Fault, named: readonly StepTarget[], fromMs: number): void {
    const own = named.filter(({ name }) => fault.targets.includes(name));
    const components = own.flatMap(({ instances }) => instances.map(({ name }) => name));
    if (components.length === 0) return;
    const isOff = fault.outages?.some(({ state }) => state === "off");
    const what = isOff ? "off" : pastTenses[fault.verb] ?? fault.verb;
    const stopped = [
      ...(fault.outages ?? []).filter(({ scope, state }) => scope === "component" && state !== "starved").map((
        { name },
      ) => name),
      ...fault.shutdown === undefined ? [] : components,
      ...(fault.disks ?? []).filter(({ full, stalled }) => full || stalled).map(({ component }) => component),
    ];
    const cuts = (fault.links ?? []).filter(({ cut, lossRate }) => cut || lossRate >= 1);
    this.spans.push({
      key: wordsKeyOf(fault),
      components,
      what,
      stopped,
      cuts,
      fromMs,
      toMs: fault.forMs === 0 ? fromMs : Infinity,
    });
  }

  /** Records a fault of a process that is no part of the cluster. The caller sets the end of the span. */
  openOwnSpan(name: string, verb: string): { readonly fromMs: number; toMs: number } {
    const fromMs = this.#subject.platform.clock.monotonic();
    const what = pastTenses[verb] ?? verb;
    const span = { key: name, components: [name], what, stopped: [], cuts: [], fromMs, toMs: Infinity };
    this.spans.push(span);
    this.hindrancesAtMs.push(fromMs);
    return span;
  }

  noteHealing(faults: readonly Fault[]): void {
    this.#healedAtMs = this.#subject.platform.clock.monotonic();
    const keys = new Set(faults.map(wordsKeyOf));
    for (const span of this.spans) if (span.toMs === Infinity && keys.has(span.key)) span.toMs = this.#healedAtMs;
    this.doubtedMember = undefined;
  }

  /** Waits until a killed leader has a successor, or the watch for it has given up. */
  async awaitElection(): Promise<void> {
    await this.#certainElection;
  }

  noteSettled(): void {
    const last = this.records.at(-1);
    if (last !== undefined) last.hasSettled = true;
  }

  endWatches(): void {
    this.#end.abort();
  }

  async finish(): Promise<readonly FaultRecord[]> {
    this.endWatches();
    await this.#readNotes();
    return this.records;
  }

  async #readNotes(): Promise<void> {
    if (this.#unread === undefined) return;
    const { record, wallMs } = this.#unread;
    this.#unread = undefined;
    record.notes = await this.#subject.memberLog?.(wallMs) ?? [];
  }

  #polling(...signals: AbortSignal[]) {
    const intervalMs = this.#subject.system === "live" ? leaderPollMs : virtualPollMs;
    return {
      timeoutMs: recoveryMaxMs,
      intervalMs,
      signal: AbortSignal.any([this.#signal, this.#end.signal, ...signals]),
    };
  }

  /** An election belongs to the last fault of the store before it, so this ends the watch of an earlier one. */
  async #watchStore(
    record: OpenRecord,
    before: ComponentState | undefined,
    { closesConnections, hitsLeader }: { readonly closesConnections: boolean; readonly hitsLeader: boolean },
  ): Promise<void> {
    const { platform, cluster } = this.#subject;
    this.#storeWatch.abort();
    this.#storeWatch = new AbortController();
    const polling = this.#polling(this.#storeWatch.signal);
    // A fault that spares the leader seldom causes an election, and fast polling would disturb the run for its whole length.
    if (!hitsLeader && this.#subject.system !== "virtual") polling.intervalMs = rolePeriodMs;
    // An abridged store keeps its quorum, so it elects a leader soon or not at all.
    const { tickMs, electionTicks } = timersOf(cluster.spec.timers, cluster.spec.timerOverrides).store;
    if (this.#subject.simulation?.isAbridged) polling.timeoutMs = abridgedElectionTimeouts * tickMs * electionTicks;
    let wasVacant = false;
    const leader = await poll(platform, polling, async () => {
      const states = await storeStates(cluster);
      this.onStates(states);
      const leaders = states.filter(({ role }) => role === "leader");
      // A paused or cut-off leader still claims its role.
      const found = leaders.find(({ name, pid }) => name !== before?.name || pid !== before.pid || wasVacant);
      wasVacant ||= leaders.length === 0;
      return found;
    });
    if (leader === undefined || polling.signal.aborted) return;
    const at = platform.clock.monotonic();
    record.newLeader = { at, name: leader.name };
    const evidence = { waitedMs: at - record.at, closesConnections, sinceHealMs: at - this.#healedAtMs };
    const timers = timersOf(cluster.spec.timers, cluster.spec.timerOverrides);
    this.#timeline.add("leader elected", leader.name, ofStoreElection(timers, evidence));
  }

  /** A component that is killed without a duration is started again, which a reader of the report may not expect. */
  async #watchRestart({ name, pid }: ComponentState): Promise<void> {
    const { platform, cluster } = this.#subject;
    const intervalMs = this.#subject.rolePeriodMs ?? rolePeriodMs;
    const isBack = await poll(platform, { ...this.#polling(), intervalMs }, async () => {
      const states = await cluster.states({ withLeases: false });
      return states.some((each) => each.name === name && each.pid !== pid && each.state === "ready");
    });
    if (isBack) this.#timeline.add("restarted", name, "by itself, because the kill has no for");
  }

  /**
   * The timeline sees this election in the Lease by itself.
   * @param endsProcess whether a renewal by the same name comes from a successor, and not from a leader that goes on
   */
  async #watchLease(record: OpenRecord, holder: Instance, sinceWallMs: number, endsProcess: boolean): Promise<void> {
    const { platform } = this.#subject;
    const acquisitions = () => this.#leasesOf(holder).map((lease) => lease?.acquireTime).join();
    const before = acquisitions();
    const name = await poll(
      platform,
      this.#polling(),
      () => endsProcess ? this.#holderOf(holder, sinceWallMs) : acquisitions() !== before && this.#holderOf(holder),
    );
    if (name !== undefined) record.newLeader = { at: platform.clock.monotonic(), name };
  }

  #leasesOf({ kind }: Instance): LeaseObject["spec"][] {
    return (components[kind].leases ?? []).map((name) => this.#view.leases.get(`kube-system/${name}`)?.spec);
  }

  /** Returns who holds the Lease of an instance's kind, and has renewed it since a time of the wall clock. */
  #holderOf(instance: Instance, sinceWallMs = 0): string | undefined {
    const isRenewed = (renewTime = "") => (parseTime(renewTime) ?? 0) > sinceWallMs;
    const holders = this.#leasesOf(instance).filter((lease) => isRenewed(lease?.renewTime)).map((lease) =>
      holderNameOf(lease?.holderIdentity ?? "")
    );
    return holders.find((holder) => this.#subject.cluster.instances.some(({ name }) => name === holder));
  }
}

/** Returns the targets that a fault is aimed at, among all that its words can mean. */
function aimedAt(
  verb: FaultRequest["verb"],
  faults: readonly Fault[],
  targets: readonly StepTarget[],
): readonly StepTarget[] {
  // In `kill: scheduler`, the plan has chosen one instance of the kind.
  if (faultKinds[verb].takes === "targets") {
    const chosen = new Set(faults.flatMap((fault) => fault.targets));
    return targets.filter(({ name }) => chosen.has(name));
  }
  // In `partition: [leader, store]`, the kind only stands for the others.
  const named = targets.filter(({ isOfKind }) => !isOfKind);
  return named.length > 0 ? named : targets;
}
