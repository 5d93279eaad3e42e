/** Follows the roles of the control plane's processes through a run, and the events that can end an outage. */
import { parseTime } from "../../../api/time.ts";
import type { LeaseObject } from "../../../client/mod.ts";
import type { ComponentState } from "../../../cluster/host/faults/mod.ts";
import { type ClusterTimers, components, type Instance, parseMemberDetail } from "../../../cluster/model/mod.ts";
import { holderNameOf } from "../../objects/leases.ts";
import { objectText } from "../../objects/objects.ts";
import type { Doubt } from "../../report/doubts.ts";
import * as causes from "../analysis/causes.ts";
import { type FaultSpan, lanesOf, type RoleChange, spansWhere } from "../analysis/lanes.ts";
import { leavesQuorum } from "../analysis/quorum.ts";
import { controlPlaneProbes } from "../clients/probes.ts";
import type { ControllerRecording } from "../controller/figures.ts";
import { maxRoleChanges } from "../limits.ts";
import type { ControlPlaneRecording, OutageEnding, Span, TimelineEvent } from "../recording/rows.ts";
import type { BalancerChange, Subject } from "../subjects/subject.ts";
import type { ClusterView } from "./cluster_view.ts";

/** The kinds of process that have a lane, in the order of the lanes. */
const laneKinds = ["store", "apiserver", "scheduler", "controller-manager"] as const;

const balancerEvents = {
  admitted: "admitted",
  unreachable: "excluded",
  unready: "excluded",
  silent: "disconnected",
  isolated: "disconnected",
} as const;

interface LeaseElection {
  readonly atMs: number;
  readonly kind: string;
  readonly term: number;
  readonly evidence: causes.ElectionEvidence;
  /** The time since the quorum returned, if it was lost after the last renewal. */
  readonly sinceQuorumMs?: number;
}

export class ControlPlaneLog {
  readonly #subject: Subject;
  readonly #timers: ClusterTimers;
  readonly #instances: readonly Instance[];
  /** Times are those of the monotonic clock. */
  readonly #changes: RoleChange[] = [];
  readonly #latest = new Map<string, RoleChange>();
  readonly #elections: LeaseElection[] = [];
  /** The holder of each kind's Lease when the log began. */
  readonly #firstHolders = new Map<string, { readonly holder: string; readonly term: number }>();

  constructor(subject: Subject, view: ClusterView, timers: ClusterTimers) {
    this.#subject = subject;
    this.#timers = timers;
    this.#instances = laneKinds.flatMap((kind) => subject.cluster.instances.filter((each) => each.kind === kind));
    for (const lease of view.leases.list()) this.#leaseChanged(undefined, lease);
    view.leases.subscribe({ updated: (old, lease) => this.#leaseChanged(old, lease) });
  }

  /** Returns a caveat if the log has had no room for all changes. */
  caveats(): Doubt[] {
    if (this.#changes.length < maxRoleChanges) return [];
    return [{
      code: "record-incomplete",
      text:
        `Only the first ${maxRoleChanges} changes of the processes' roles were recorded, so the lanes are wrong after those.`,
    }];
  }

  async sample(): Promise<void> {
    this.observe(await this.#subject.cluster.states({ withLeases: false }));
  }

  observe(states: readonly ComponentState[]): void {
    const atMs = this.#subject.platform.clock.monotonic();
    for (const { name, state, role, detail = "", term: given } of states) {
      const kind = this.#instances.find((each) => each.name === name)?.kind;
      // A paused process cannot say anything new.
      if (kind === undefined || state === "paused") continue;
      const term = given ?? parseMemberDetail(detail)?.term;
      const isLeader = role === "leader";
      const own = kind === "store"
        ? role || "follower"
        : kind === "apiserver"
        ? "serving"
        : isLeader
        ? role
        : "standby";
      const change = { atMs, name, role: state === "ready" ? own : state === "starting" ? state : "down", term };
      const latest = this.#latest.get(name);
      if (latest?.role === change.role && latest.term === term || this.#changes.length >= maxRoleChanges) continue;
      this.#latest.set(name, change);
      this.#changes.push(change);
    }
  }

  /** The Lease's own times count, because the run may see it late, through an apiserver that hangs. */
  #leaseChanged(old: Readonly<LeaseObject> | undefined, { metadata, spec = {} }: Readonly<LeaseObject>): void {
    const kind = laneKinds.find((each) => components[each].leases?.includes(metadata?.name ?? ""));
    const { holderIdentity = "", leaseTransitions: term = 0, acquireTime = "" } = spec;
    const holder = holderNameOf(holderIdentity);
    if (kind === undefined || metadata?.namespace !== "kube-system" || holder === "") return;
    if (old === undefined) return void this.#firstHolders.set(kind, { holder, term });
    if (holderIdentity === old.spec?.holderIdentity && acquireTime === old.spec.acquireTime) return;
    const { clock } = this.#subject.platform;
    const wallMs = Math.min(clock.now(), parseTime(acquireTime) ?? Infinity);
    const waitedMs = wallMs - (parseTime(old.spec?.renewTime ?? "") ?? wallMs);
    const evidence = { holder, object: objectText("lease", metadata), before: old.spec ?? {}, waitedMs };
    this.#elections.push({ atMs: this.#monotonicOf(wallMs), kind, term, evidence });
  }

  #monotonicOf(wallMs: number): number {
    const { clock } = this.#subject.platform;
    return clock.monotonic() - (clock.now() - wallMs);
  }

  /** Returns the recording, and the balancer's events for the timeline. Their times count from `run.fromMs`. */
  finish(
    run: Span,
    faults: readonly FaultSpan[],
    balancerChanges: readonly BalancerChange[],
    controller?: ControllerRecording,
  ): { readonly recording: ControlPlaneRecording; readonly events: readonly TimelineEvent[] } {
    const ofBalancer = balancerChanges.map((each) => ({ ...each, atMs: this.#monotonicOf(each.wallMs) }));
    const names = this.#instances.map(({ name }) => name).filter((name) => this.#latest.has(name));
    const cluster = { members: this.#namesOf("store"), apiServers: this.#namesOf("apiserver") };
    const withoutQuorum = spansWhere(faults, (lasting) => !leavesQuorum(lasting, cluster));
    // A candidate notes its time before it writes, and no write succeeds without a quorum.
    const elections = this.#elections.map((each) => {
      const wait = withoutQuorum.find(({ fromMs, toMs }) => fromMs < each.atMs && each.atMs < toMs && toMs <= run.toMs);
      const atMs = wait?.toMs ?? each.atMs;
      const renewedAtMs = each.atMs - each.evidence.waitedMs;
      const loss = withoutQuorum.findLast(({ fromMs, toMs }) => fromMs < toMs && renewedAtMs < toMs && toMs <= atMs);
      return { ...each, atMs, ...loss && { sinceQuorumMs: atMs - loss.toMs } };
    });
    const exclusions = ofBalancer.map(({ atMs, apiServer, change }) => ({
      atMs,
      name: apiServer,
      role: change === "admitted" ? null : "excluded",
    }));
    // A health check that began during a fault may fail after it, when that no longer helps any client.
    const isAfterHealing = (atMs: number) => {
      const begun = faults.filter(({ fromMs }) => fromMs <= atMs);
      return begun.length > 0 && begun.every(({ fromMs, toMs }) => fromMs < toMs && toMs <= atMs);
    };
    const endings = [
      ...this.#storeElections(faults, withoutQuorum).map((each) => ({ ...each, isStoreElection: true })),
      ...this.#leaseEndings(elections),
      ...this.#restarts(),
      ...ofBalancer.filter(({ change, atMs }) => change !== "admitted" && !isAfterHealing(atMs)).map((
        { atMs, apiServer, change },
      ) => ({
        atMs,
        reason: causes.ofBalancerChange(this.#timers, apiServer, change),
      })),
      ...faults.filter(({ fromMs, toMs }) => toMs > fromMs).map(({ toMs: atMs }) => ({
        atMs,
        reason: "the fault was healed",
        isHealing: true,
      })),
    ];
    const isInRun = ({ atMs }: { readonly atMs: number }) => atMs >= run.fromMs && atMs <= run.toMs;
    const shifted = <T extends { readonly atMs: number }>(each: T) => ({ ...each, atMs: each.atMs - run.fromMs });
    const shiftedSpan = ({ fromMs, toMs }: Span) => ({
      fromMs: fromMs - run.fromMs,
      toMs: Math.min(toMs, run.toMs) - run.fromMs,
    });
    const hitsApiServer = ({ components }: FaultSpan) => components.some((name) => cluster.apiServers.includes(name));
    const fillsMembersDisk = ({ what, components }: FaultSpan) =>
      what === "disk-full" && components.some((name) => cluster.members.includes(name));
    return {
      recording: {
        processes: [
          ...lanesOf({
            names,
            run,
            faults,
            changes: this.#changes,
            overrides: [...exclusions, ...this.#holders(elections)],
          }),
          ...controller?.lanes ?? [],
        ],
        endings: [...endings.filter(isInRun).map(shifted), ...controller?.endings ?? []].sort((a, b) =>
          a.atMs - b.atMs
        ),
        withoutQuorum: withoutQuorum.filter(({ toMs }) => toMs >= run.fromMs).map(shiftedSpan),
        silentMembers: faults.filter(({ what }) => ["paused", "partitioned", "off"].includes(what)).flatMap((fault) =>
          fault.components.filter((name) => cluster.members.includes(name)).map((name) => ({
            ...shiftedSpan(fault),
            name,
            isOff: fault.what === "off",
          }))
        ),
        withBadApiServer: spansWhere(faults, (lasting) => lasting.some(hitsApiServer) && leavesQuorum(lasting, cluster))
          .map(shiftedSpan),
        withFullDisk: faults.filter(fillsMembersDisk).map(shiftedSpan),
        withOtherFault: faults.filter((fault) => !fillsMembersDisk(fault)).map(shiftedSpan),
      },
      events: [
        ...ofBalancer.filter(isInRun).map(shifted).map(({ atMs, apiServer, change }) => ({
          atMs,
          event: balancerEvents[change],
          object: apiServer,
          cause: causes.ofBalancerChange(this.#timers, "it", change),
        })),
        ...controller?.events ?? [],
      ],
    };
  }

  #namesOf(kind: string): string[] {
    return this.#instances.filter((each) => each.kind === kind).map(({ name }) => name);
  }

  /** Returns the roles that the Leases give. */
  #holders(elections: readonly LeaseElection[]): { atMs: number; name: string; role: string; term?: number }[] {
    const first = [...this.#firstHolders].map(([kind, { holder, term }]) => ({ atMs: -Infinity, kind, holder, term }));
    const later = elections.map(({ atMs, kind, term, evidence: { holder } }) => ({ atMs, kind, holder, term }));
    return [...first, ...later].flatMap(({ atMs, kind, holder, term }) => {
      const names = this.#namesOf(kind);
      if (!names.includes(holder)) return [];
      return names.map((name) =>
        name === holder ? { atMs, name, role: "leader", term } : { atMs, name, role: "standby" }
      );
    });
  }

  #leaseEndings(elections: readonly LeaseElection[]): OutageEnding[] {
    return elections.map(({ atMs, kind, evidence, sinceQuorumMs }) => {
      const holder = this.#namesOf(kind).includes(evidence.holder) ? evidence.holder : `another ${kind}`;
      const probe = controlPlaneProbes.find(({ component }) => component === kind)?.name;
      const cause = sinceQuorumMs === undefined
        ? causes.ofLeaseElection(this.#timers, { ...evidence, holder })
        : causes.ofLeaseAfterQuorumLoss(this.#timers, holder, sinceQuorumMs);
      const reason = `the Lease went to ${cause}`;
      return { atMs, reason, ...probe && { probe } };
    });
  }

  #storeElections(faults: readonly FaultSpan[], withoutQuorum: readonly Span[]): OutageEnding[] {
    const members = this.#namesOf("store");
    const ofMembers = faults.filter(({ components }) => components.some((name) => members.includes(name)));
    return this.#changes.filter(({ name, role }) => role === "leader" && members.includes(name)).map(
      ({ atMs, name }) => {
        const fault = ofMembers.findLast(({ fromMs }) => fromMs <= atMs);
        const elected = `${name} was elected`;
        if (fault === undefined) return { atMs, reason: elected };
        if (withoutQuorum.some(({ fromMs, toMs }) => toMs >= fault.fromMs && fromMs < toMs && toMs <= atMs)) {
          return { atMs, reason: elected };
        }
        const evidence = {
          waitedMs: atMs - fault.fromMs,
          closesConnections: fault.what === "killed",
          sinceHealMs: fault.toMs <= atMs ? atMs - fault.toMs : undefined,
        };
        return { atMs, reason: `${elected} ${causes.ofStoreElection(this.#timers, evidence)}` };
      },
    );
  }

  #roleAt(name: string, atMs: number): string | undefined {
    return this.#changes.findLast((each) => each.name === name && each.atMs < atMs)?.role;
  }

  /** An apiserver ends an outage by coming back if no other serves. */
  #restarts(): OutageEnding[] {
    const apiServers = this.#namesOf("apiserver");
    return apiServers.flatMap((name) =>
      this.#changes.filter((each) => each.name === name).slice(1).filter(({ role }) => role === "serving")
        .filter(({ atMs }) => apiServers.every((other) => other === name || this.#roleAt(other, atMs) !== "serving"))
        .map(({ atMs }) => ({ atMs, reason: `${name} had restarted` }))
    );
  }
}
