/** Finds the election, timer or health check that ended an outage of a control plane's probe. */
import { silentApiServerMs } from "../../../client/limits.ts";
import { storeLimits } from "../../../store/limits.ts";
import { type ProbePace, resolutionOf } from "../clients/probe_paces.ts";
import { controlPlaneProbes, type ProbeName } from "../clients/probes.ts";
import { rolePeriodMs } from "../limits.ts";
import type { ControlPlaneRecording, OutageEnding, RunRecording, Span } from "../recording/rows.ts";
import { timerText } from "./causes.ts";
import { actingSteps, type OutageEdge } from "./outages.ts";

export interface Explanation {
  /** The event that ended the outage, or null if the run saw none. */
  readonly reason: string | null;
  /** The part of the outage for which the run's faults and events give no cause. */
  readonly unexplainedMs: number;
}

type Outage = Span & { readonly share: number };
type Finding = Explanation & Pick<OutageEnding, "isHealing">;
type Probe = ProbePace & { readonly name: ProbeName };

/** A change of role is seen up to one sample late, and that sample takes time too. */
const sightingMs = 1.5 * rolePeriodMs;

/** A new process goes on compiling its code for about this long after it is ready. */
const warmUpMs = 1_000;

/** An outage may outlast its last event by this much. */
const tailMsMax = 1_000;
/** A new leader takes up to this long to serve its first object. */
const takeoverTailMs = 500;
/** One apiserver of three, and an election beside it, make fewer operations fail. */
const oneApiServerShareMax = 0.7;

function componentOf(probe: Probe): string | undefined {
  return controlPlaneProbes.find(({ name }) => name === probe.name)?.component?.replace("-", " ");
}

/** @param last the last operation of the outage */
export function explain(outage: Outage, last: OutageEdge, probe: Probe, recording: RunRecording): Explanation {
  const { fromMs, toMs } = outage;
  const found = endOf(outage, last, probe, recording);
  // An operation that was under way at the first step may be its victim, but no earlier one.
  const earlyMs = Math.round((actingSteps(recording.steps)[0]?.atMs ?? Infinity) - fromMs);
  if (found === null) return { reason: null, unexplainedMs: toMs - fromMs };
  if (earlyMs <= resolutionOf(probe)) return { reason: found.reason, unexplainedMs: found.unexplainedMs };
  // Noise that lasts through a whole fault has the healing for its last event too.
  const unexplainedMs = Math.min(toMs - fromMs, found.isHealing ? Infinity : earlyMs + found.unexplainedMs);
  return { reason: `it began before the first step; ${found.reason}`, unexplainedMs };
}

/** Returns the last event before the end of an outage that can explain it. */
function endOf(outage: Outage, last: OutageEdge, probe: Probe, recording: RunRecording): Finding | null {
  const { fromMs, toMs } = outage;
  const { controlPlane, setup } = recording;
  if (setup.system === "context") {
    // The run sees nothing inside somebody's cluster, so it names only the command that the outage followed.
    const step = recording.steps.findLast(({ kind, atMs }) => kind === "run" && atMs <= fromMs + resolutionOf(probe));
    return step === undefined
      ? null
      : { reason: `unknown; it followed your command in line ${step.line}`, unexplainedMs: 0 };
  }
  if (controlPlane === undefined) return null;
  // The last operation that hung ends with the outage, unless it has timed out later.
  const latestMs = toMs + edgeErrorMs(outage, probe);
  const endMs = Math.max(toMs, Math.min(last.dueMs + last.latencyMs, latestMs));
  const endings = controlPlane.endings.filter(({ atMs, probe: only }) =>
    (only ?? probe.name) === probe.name && atMs >= fromMs
  );
  const ending = decisiveOf(endings.filter(({ atMs }) => atMs <= endMs + sightingMs), toMs, recording);
  const settledMs = ending?.isStoreElection ? tailMsMax : sightingMs;
  const isSettled = ending !== undefined && (endMs - ending.atMs <= settledMs || ending.probe !== undefined);
  const timeout = isSettled || setup.system === "kubernetes" ? null : timeoutText(outage, endMs, probe, controlPlane);
  if (timeout !== null) return { reason: timeout, unexplainedMs: 0 };
  if (ending !== undefined) {
    const isHealing = ending.isHealing === true;
    return { ...ofEnding(ending, outage, probe, controlPlane, setup.hasRateLimits === true), isHealing };
  }
  // Only new connections may have met the fault, for a moment, and then have waited until they were closed.
  const release = endings.find(({ atMs, isHealing }) =>
    !isHealing && Math.abs(last.dueMs + last.latencyMs - atMs) <= sightingMs
  );
  if (release !== undefined) return { reason: release.reason, unexplainedMs: 0 };
  const start = setup.system === "virtual" ? null : startText(outage, controlPlane);
  return start === null ? null : { reason: start, unexplainedMs: 0 };
}

/**
 * Returns the last of an outage's events, unless that is a healing which came after a standby had taken over. A leader
 * may work off its backlog for that long, and the healing does not help it. Nor does another event count if
 * the outage ended just after a takeover, since it could not have ended sooner.
 */
function decisiveOf(
  endings: readonly OutageEnding[],
  toMs: number,
  { steps }: RunRecording,
): OutageEnding | undefined {
  const last = endings.at(-1);
  const takeover = endings.findLast(({ probe }) => probe !== undefined);
  if (takeover !== undefined && !last?.isHealing && toMs - takeover.atMs <= takeoverTailMs) {
    return takeover;
  }
  if (!last?.isHealing || takeover === undefined) return last;
  const hasNewFault = steps.some(({ kind, atMs }) => kind === "fault" && takeover.atMs < atMs && atMs < last.atMs);
  return hasNewFault ? last : takeover;
}

/**
 * Returns by how much the measured start or end of an outage can miss the true one. In a partial outage, a few intervals
 * lie between two operations on the same connection.
 */
function edgeErrorMs({ share }: Outage, probe: Probe): number {
  return resolutionOf(probe) + (1 / share - 1) * probe.intervalMs;
}

/** Names an internal timeout of Sauropod's that the end of an outage fits. The run has no event for either. */
function timeoutText(
  outage: Outage,
  endMs: number,
  probe: Probe,
  controlPlane: ControlPlaneRecording,
): string | null {
  const { fromMs, toMs } = outage;
  const component = componentOf(probe);
  const hasMoved = component !== undefined &&
    controlPlane.withBadApiServer.some((span) =>
      span.fromMs <= endMs && endMs <= Math.min(span.toMs, span.fromMs + silentApiServerMs + sightingMs)
    );
  if (hasMoved) {
    return `the ${component} probably moved to another apiserver, which takes it up to ${timerText(silentApiServerMs)}`;
  }
  // An apiserver's watch stays on the member that it was opened on, which need not be the leader.
  const { clientSilenceMs, serverBeatMs } = storeLimits;
  const onsetMs = sightingMs + edgeErrorMs(outage, probe);
  const silent = controlPlane.silentMembers.find((span) =>
    fromMs <= span.fromMs + onsetMs &&
    span.fromMs + clientSilenceMs - serverBeatMs - sightingMs <= toMs &&
    toMs <= Math.min(span.toMs, span.fromMs + clientSilenceMs + resolutionOf(probe))
  );
  if (silent === undefined) return null;
  return `an apiserver probably gave up on the silent ${silent.name}, for which it waits ${timerText(clientSilenceMs)}`;
}

function ofEnding(
  ending: OutageEnding,
  { fromMs, toMs, share }: Outage,
  probe: Probe,
  { endings, withoutQuorum, withBadApiServer }: ControlPlaneRecording,
  hasRateLimits: boolean,
): Explanation {
  const component = componentOf(probe);
  const awaitedQuorum = withoutQuorum.some((span) =>
    span.fromMs < span.toMs && span.toMs >= fromMs && span.toMs <= ending.atMs
  );
  const afterHealing = `the healing restored the quorum${ending.isHealing ? "" : `, and then ${ending.reason}`}`;
  const withQuorum = ending.isHealing ? `${ending.reason}, so a longer one may cost more` : ending.reason;
  const clauses = [awaitedQuorum ? afterHealing : withQuorum];
  const wasHealed = endings.some(({ isHealing, atMs }) => isHealing && fromMs < atMs && atMs <= ending.atMs);
  if (wasHealed && !awaitedQuorum && !ending.isHealing) {
    clauses.push("the fault had been healed by then, so a longer one may cost more");
  }
  // Neither a Lease nor the balancer's choice of a ready apiserver can change while the store has no leader.
  const election = endings.findLast(({ isStoreElection, atMs }) =>
    isStoreElection && fromMs + tailMsMax < atMs && atMs < ending.atMs
  );
  if (election !== undefined && !awaitedQuorum && !ending.isHealing) {
    const waited = `${Math.round((election.atMs - fromMs) / 1_000)}s`;
    clauses.push(`an election of the store ended ${waited} into the outage, and may have delayed that`);
  }
  const hasSecondCause = component !== undefined && ending.probe === undefined && share > oneApiServerShareMax &&
    toMs - fromMs > 2 * resolutionOf(probe) &&
    withBadApiServer.some((span) => span.fromMs <= ending.atMs && ending.atMs <= span.toMs);
  if (hasSecondCause) {
    clauses.push(`so many operations failed that the ${component} was held up too, whatever the balancer did`);
  }
  const tailMs = Math.round(toMs - ending.atMs);
  if (tailMs <= tailMsMax) return { reason: clauses.join("; "), unexplainedMs: 0 };
  const mayBeBacklog = component !== undefined && hasRateLimits;
  const cause = mayBeBacklog
    ? "probably while the probe's own backlog was worked off under the client rate limit"
    : "which nothing explains";
  clauses.push(`the probe was down for ${Math.round(tailMs / 1_000)}s more, ${cause}`);
  return { reason: clauses.join("; "), unexplainedMs: mayBeBacklog ? 0 : tailMs };
}

/** A live cluster's processes share the machine's cores, and one that starts takes much of them. */
function startText({ fromMs, toMs }: Span, controlPlane: ControlPlaneRecording): string | null {
  const starts = controlPlane.processes.flatMap(({ name, roles }) =>
    roles.filter(({ role }) => role === "starting").map((span) => ({ name, ...span }))
  );
  const last = starts.sort((a, b) => b.toMs - a.toMs).find((start) =>
    start.fromMs - sightingMs <= toMs && start.fromMs - sightingMs <= fromMs + warmUpMs && toMs <= start.toMs + warmUpMs
  );
  return last === undefined ? null : `it fell into the restart of ${last.name}, which competes for the machine's cores`;
}
