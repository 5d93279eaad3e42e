/**
 * The supervisor's pure decision logic: what to start, stop and restart. `supervisor/pool.ts` applies the decisions to
 * real or simulated processes.
 */
import { backoffMs } from "../../base/backoff.ts";
import { components, startupPhases } from "./components.ts";
import type { Instance } from "./topology.ts";

/** A Raft member exits with this code when it was removed from the store. It must not be restarted. */
export const memberRemovedExitCode = 86;

/** The grace period between SIGTERM and SIGKILL. */
export const stopGraceMs = 5_000;

/** The restart delay doubles, so that a component that cannot start costs little. */
const restartBackoff = { initialMs: 20, maxMs: 5_000 };
/** The restart backoff resets if a component ran at least this long. */
const restartForgetMs = 10_000;
/** The minimum delay before restarting a former leader, so that it does not compete for CPU with the standby. */
const takeoverMs = 400;

/**
 * Returns how long after the other components a new cluster's standby schedulers and controller managers start. The
 * delay leaves the CPU to the last steps of `up`, which take about a quarter of the others' startup time.
 */
export function standbyDelayMs(othersTookMs: number): number {
  return Math.max(500, othersTookMs / 4);
}

/** Returns how long commands wait for deferred standbys. It scales with the others' startup time, for slow machines. */
export function standbyTimeoutMs(othersTookMs: number): number {
  return Math.max(5_000, othersTookMs);
}

export interface ReadinessReport {
  readonly ready: boolean;
  /** `leader`, `follower`, `standby`, or "" for kinds without an election. */
  readonly role: string;
  readonly detail: string;
}

const noReport: ReadinessReport = { ready: false, role: "", detail: "" };

/** The supervisor's state of one instance and its successive processes. */
export interface InstanceState {
  readonly instance: Instance;
  /** Null while no process runs. */
  pid: number | null;
  /** The previous supervisor started the process. */
  isInherited: boolean;
  report: ReadinessReport;
  /** Whether the process is being stopped, so that its exit is not followed by a restart. */
  isStopping: boolean;
  restarts: number;
  consecutiveFailures: number;
  /** A standby that starts after the cluster is ready, and belongs to no wave. */
  readonly isDeferred: boolean;
  /** Null until its wave is due. */
  firstStartedAt: number | null;
  startedAt: number;
  /** The time from its first start until it was first ready. */
  readyAfterMs: number | null;
}

/** Whether the instance elects a leader and is not on the first control plane, so that a new cluster works without it. */
export function isStandby({ kind, number }: Instance): boolean {
  return components[kind].leases !== undefined && number > 0;
}

export function initialState(instance: Instance, isDeferred = false): InstanceState {
  return {
    instance,
    isDeferred,
    pid: null,
    isInherited: false,
    report: noReport,
    isStopping: false,
    restarts: 0,
    consecutiveFailures: 0,
    firstStartedAt: null,
    startedAt: 0,
    readyAfterMs: null,
  };
}

export function recordStart(state: InstanceState, pid: number, now: number): void {
  state.pid = pid;
  state.isInherited = false;
  state.isStopping = false;
  state.report = noReport;
  state.startedAt = now;
  state.firstStartedAt ??= now;
}

/** Takes over a running process with its last known status: components report only when that changes. */
export function recordInheritedProcess(
  state: InstanceState,
  pid: number,
  { ready, role, detail, restarts, readyAfterMs }: ReadinessReport & Pick<InstanceState, "restarts" | "readyAfterMs">,
  now: number,
): void {
  recordStart(state, pid, now);
  state.isInherited = true;
  state.report = { ready, role, detail };
  state.restarts = restarts;
  state.readyAfterMs = readyAfterMs;
}

/** Records a component's report. A report from a replaced process is `stale` and is ignored. */
export function recordReadinessReport(
  state: InstanceState,
  { pid, ready, role, detail }: ReadinessReport & { readonly pid: number },
  now: number,
): "stale" | "became ready" | "updated" {
  if (state.pid !== pid) return "stale";
  const wasReady = state.report.ready;
  state.report = { ready, role, detail };
  if (ready) state.readyAfterMs ??= Math.round(now - (state.firstStartedAt ?? now));
  return ready && !wasReady ? "became ready" : "updated";
}

export type ExitDecision =
  /** `stale`: the process had been replaced already. `removed`: its Raft member has left the store. */
  | { readonly action: "stale" | "stopped" | "removed" }
  | { readonly action: "restart"; readonly delayMs: number; readonly ranMs: number };

/** Records an exit and decides whether to restart. @param exit lacks a code for an inherited process */
export function recordExit(
  state: InstanceState,
  exit: { readonly pid: number; readonly code?: number | undefined },
  all: readonly InstanceState[],
  now: number,
): ExitDecision {
  if (state.pid !== exit.pid) return { action: "stale" };
  const { kind } = state.instance;
  const hasStandby = state.report.role === "leader" &&
    all.some(({ instance, report }) => instance.kind === kind && report.role === "standby");
  state.pid = null;
  state.report = noReport;
  if (state.isStopping) return { action: "stopped" };
  if (components[kind].isRaftMember && exit.code === memberRemovedExitCode) {
    state.isStopping = true;
    return { action: "removed" };
  }
  const ranMs = now - state.startedAt;
  state.consecutiveFailures = ranMs > restartForgetMs ? 0 : state.consecutiveFailures + 1;
  state.restarts++;
  const delayMs = backoffMs(restartBackoff, Math.max(0, state.consecutiveFailures - 1));
  return { action: "restart", delayMs: Math.max(delayMs, hasStandby ? takeoverMs : 0), ranMs };
}

/** Whether a restart is still wanted once its delay is over: the instance may have been stopped or replaced meanwhile. */
export function needsRestart({ isStopping, pid }: InstanceState): boolean {
  return !isStopping && pid === null;
}

/**
 * Returns the instances that are due for their first start.
 * @param wave the index of the last wave to start, by default the first one that is not ready
 */
export function instancesDueToStart(all: readonly InstanceState[], wave = firstUnreadyWave(all)): InstanceState[] {
  return all.filter((each) => !each.isDeferred && waveOf(each) <= wave && awaitsFirstStart(each));
}

export function awaitsFirstStart({ firstStartedAt, isStopping }: InstanceState): boolean {
  return firstStartedAt === null && !isStopping;
}

/** Whether the deferred standbys are to be started. @param wave as for {@linkcode instancesDueToStart} */
export function areStandbysDue(all: readonly InstanceState[], wave = firstUnreadyWave(all)): boolean {
  return wave > startupPhases.indexOf("clients");
}

function firstUnreadyWave(all: readonly InstanceState[]): number {
  return Math.min(...all.filter(({ report, isDeferred }) => !report.ready && !isDeferred).map(waveOf));
}

function waveOf({ instance }: InstanceState): number {
  return startupPhases.indexOf(components[instance.kind].wave);
}

/** Returns the instances to start and to stop, so that exactly the wanted ones run. The others keep their processes. */
export function diffInstances(
  all: readonly InstanceState[],
  wanted: readonly Instance[],
): { readonly start: Instance[]; readonly stop: InstanceState[] } {
  const presentNames = new Set(all.map(({ instance }) => instance.name));
  const desiredNames = new Set(wanted.map(({ name }) => name));
  return {
    start: wanted.filter(({ name }) => !presentNames.has(name)),
    stop: all.filter(({ instance }) => !desiredNames.has(instance.name)),
  };
}

/** Use `rolling` if the cluster must keep serving during the change. */
export type RestartMode = "rolling" | "together";

/**
 * Returns the batches in which instances are stopped. Each waits for the one before it. Stores stop last, because a
 * stopping apiserver deletes its endpoint lease, and would wait for a stopped store until its grace period ends.
 */
export function shutdownBatches(stopping: readonly InstanceState[], pace: RestartMode): InstanceState[][] {
  const { clients = [], rolling = [], last = [] } = Object.groupBy(
    stopping,
    ({ instance }) => components[instance.kind].shutdown ?? "clients",
  );
  const servers = pace === "rolling" ? rolling.map((each) => [each]) : [rolling];
  return [clients, ...servers, last].filter((batch) => batch.length > 0);
}

/** Estimates how long the clients' wave takes. Servers and the supervisor postpone their post-start GC until then. */
export function estimateClientStartupMs(processes: readonly Instance[]): number {
  return Math.min(2_500, 200 * processes.filter(({ kind }) => components[kind].wave === "clients").length);
}
