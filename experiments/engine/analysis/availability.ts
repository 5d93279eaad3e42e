/** The outages of a control plane's five probes, each with the event that ended it. */
import { silentApiServerMs } from "../../../client/limits.ts";
import { storeLimits } from "../../../store/limits.ts";
import { type ProbeName, probeNames, type ProbePace, resolutionOf } from "../clients/probe_paces.ts";
import { rolePeriodMs } from "../limits.ts";
import type { Bystanders, ControlPlaneRecording, RunRecording, Span, TrafficRecording } from "../recording/rows.ts";
import type { Caveat } from "./caveats.ts";
import { timerText } from "./causes.ts";
import { type OutageEdge, outagesOf } from "./outages.ts";

export interface ProbeOutage extends Span {
  /** The share of the operations in this time that failed or were late. */
  readonly share: number;
  /** The election, timer or health check that ended it, or null if the run saw none. */
  readonly reason: string | null;
}

export interface ProbeAvailability extends ProbePace {
  /** The sum of the outages' lengths, not weighted by their shares. */
  readonly downMs: number;
  readonly outages: readonly ProbeOutage[];
  /** False if the last outage had not ended when the run did. */
  readonly hasRecovered: boolean;
}

export type Availability = Readonly<Record<ProbeName, ProbeAvailability>>;

/** A change of role is seen up to one sample late, and that sample takes time too. */
const sightingMs = 1.5 * rolePeriodMs;

/** A new process goes on compiling its code for about this long after it is ready. */
const warmUpMs = 1_000;

/** Returns undefined for a run without the probes, or one that ended before they were recorded. */
export function availabilityOf(recording: RunRecording): Availability | undefined {
  const entries = recording.traffic.flatMap((traffic) =>
    traffic.probe === undefined || traffic.requests.length === 0
      ? []
      : [[traffic.probe.name, ofProbe(traffic, traffic.probe, recording)] as const]
  );
  // The cast is safe, because each of the five names has an entry.
  return entries.length < probeNames.length ? undefined : Object.fromEntries(entries) as Availability;
}

function ofProbe(
  { requests, isFailing }: TrafficRecording,
  probe: ProbePace & { readonly name: ProbeName },
  recording: RunRecording,
): ProbeAvailability {
  const found = outagesOf(requests, recording.steps);
  const outages = found.map(({ outage: { startMs, endMs, failed, requests }, last }, i) => {
    const span = { fromMs: startMs, toMs: endMs };
    const hasEnded = !isFailing || i < found.length - 1;
    const share = Math.round(1_000 * failed / requests) / 1_000;
    return { ...span, share, reason: hasEnded ? reasonOf({ ...span, share }, last, probe, recording) : null };
  });
  return {
    intervalMs: probe.intervalMs,
    lateMs: probe.lateMs,
    downMs: outages.reduce((sum, { fromMs, toMs }) => sum + toMs - fromMs, 0),
    outages,
    hasRecovered: !isFailing || outages.length === 0,
  };
}

/** Returns the last event before the end of an outage that can explain it. */
function reasonOf(
  { fromMs, toMs, share }: Omit<ProbeOutage, "reason">,
  last: OutageEdge,
  probe: ProbePace & { readonly name: ProbeName },
  { controlPlane, setup }: RunRecording,
): string | null {
  // The last operation that hung ends with the outage, unless it has timed out later. In a partial outage, the next
  // operation on its connection would have come a few intervals after it.
  const latestMs = toMs + resolutionOf(probe) + (1 / share - 1) * probe.intervalMs;
  const endMs = Math.max(toMs, Math.min(last.dueMs + last.latencyMs, latestMs));
  const ending = controlPlane?.endings.findLast(({ atMs, probe: only }) =>
    (only ?? probe.name) === probe.name && atMs >= fromMs && atMs <= endMs + sightingMs
  );
  const isClose = ending !== undefined && endMs - ending.atMs <= sightingMs;
  const component = { schedule: "scheduler", reconcile: "controller manager" }[probe.name as string];
  const hasMoved = setup.system !== "kubernetes" && component !== undefined &&
    controlPlane?.withBadApiServer.some((span) =>
      span.fromMs <= endMs && endMs <= Math.min(span.toMs, span.fromMs + silentApiServerMs + sightingMs)
    );
  if (hasMoved && !isClose && ending?.probe === undefined) {
    return `the ${component} moved to another apiserver, which takes it up to ${timerText(silentApiServerMs)}`;
  }
  // An apiserver's watch stays on the member that it was opened on, which need not be the leader.
  const { clientSilenceMs, serverBeatMs } = storeLimits;
  const silent = setup.system === "kubernetes" || isClose || ending?.probe !== undefined
    ? undefined
    : controlPlane?.silentMembers.find((span) =>
      span.fromMs + clientSilenceMs - serverBeatMs - sightingMs <= toMs &&
      toMs <= Math.min(span.toMs, span.fromMs + clientSilenceMs) + resolutionOf(probe)
    );
  if (silent !== undefined) {
    return `an apiserver gave up on the silent ${silent.name}, for which it waits ${timerText(clientSilenceMs)}`;
  }
  if (ending === undefined) return setup.system === "virtual" ? null : startText({ fromMs, toMs }, controlPlane);
  const awaitedQuorum = controlPlane?.withoutQuorum.some((span) =>
    span.fromMs < span.toMs && span.toMs >= fromMs && span.toMs <= ending.atMs
  );
  const afterHealing = `the healing restored the quorum${ending.isHealing ? "" : `, and then ${ending.reason}`}`;
  return (awaitedQuorum ? afterHealing : ending.reason) +
    tailText(toMs - ending.atMs, component !== undefined && setup.hasRateLimits === true);
}

/** Returns a clause for the part of an outage that came more than a second after its last event. */
function tailText(tailMs: number, isRateLimited: boolean): string {
  if (tailMs <= 1_000) return "";
  const perhaps = isRateLimited
    ? ", in which a client rate limit may have held back the backlog"
    : ", which nothing explains";
  return `; the probe was down for ${Math.round(tailMs / 1_000)}s more${perhaps}`;
}

/** A live cluster's processes share the machine's cores, and one that starts takes much of them. */
function startText({ fromMs, toMs }: Span, controlPlane: ControlPlaneRecording | undefined): string | null {
  const starts = (controlPlane?.processes ?? []).flatMap(({ name, roles }) =>
    roles.filter(({ role }) => role === "starting").map((span) => ({ name, ...span }))
  );
  const last = starts.sort((a, b) => b.toMs - a.toMs).find((start) =>
    start.fromMs - sightingMs <= toMs && start.fromMs - sightingMs <= fromMs + warmUpMs && toMs <= start.toMs + warmUpMs
  );
  return last === undefined ? null : `it fell into the restart of ${last.name}, which competes for the machine's cores`;
}

export function isHarmed({ nodesNotReady, podsUnready, podsEvicted }: Bystanders): boolean {
  return nodesNotReady + podsUnready + podsEvicted > 0;
}

/** Returns a text such as `2 nodes NotReady, 1 pod evicted`, which is empty without harm. */
export function harmText({ nodesNotReady, podsUnready, podsEvicted }: Bystanders): string {
  const counts = [[nodesNotReady, "node", "NotReady"], [podsUnready, "pod", "unready"], [
    podsEvicted,
    "pod",
    "evicted",
  ]];
  return counts.filter(([count]) => count !== 0)
    .map(([count, noun, state]) => `${count} ${noun}${count === 1 ? "" : "s"} ${state}`).join(", ");
}

/** Returns whether all harm began during a loss of the quorum, or as long after one as its consequences can take. */
function isHarmExcused({ harmedAtMs = [], controlPlane, setup: { timersMs } }: RunRecording): boolean {
  const afterMs = timersMs.leaseDuration + timersMs.nodeMonitorGrace + timersMs.podEviction;
  return harmedAtMs.every((atMs) =>
    controlPlane?.withoutQuorum.some(({ fromMs, toMs }) => fromMs <= atMs && atMs <= toMs + afterMs)
  );
}

/** Harm is a problem unless faults took the quorum away, without which no node can send a heartbeat. */
export function bystanderProblems(recording: RunRecording): string[] {
  const { bystanders } = recording;
  if (bystanders === undefined || !isHarmed(bystanders) || isHarmExcused(recording)) return [];
  return [`a fault that left a quorum harmed bystanders: ${harmText(bystanders)}`];
}

export function lostQuorum({ controlPlane }: RunRecording): boolean {
  return (controlPlane?.withoutQuorum.length ?? 0) > 0;
}

/** Says what the figures of the probes leave open. */
export function availabilityCaveats(availability: Availability | undefined, recording: RunRecording): Caveat[] {
  const { bystanders } = recording;
  const open = Object.entries(availability ?? {}).flatMap(([name, { outages, hasRecovered }]) =>
    outages.slice(0, hasRecovered ? undefined : -1).filter(({ reason }) => reason === null)
      .map(({ fromMs, toMs }) => ({ name, lengthMs: toMs - fromMs }))
  );
  const texts = [];
  if (open.length > 0) {
    const longestMs = open.reduce((longest, { lengthMs }) => Math.max(longest, lengthMs), 0);
    const hint = recording.setup.system === "virtual" ? "" : " A busy machine causes such outages.";
    texts.push(
      `No election, health check or healing explains ${
        open.length === 1 ? "an outage" : `${open.length} outages`
      } of ` +
        `${[...new Set(open.map(({ name }) => name))].join(", ")}, of up to ${timerText(longestMs)}.${hint}`,
    );
  }
  const failing = Object.entries(availability ?? {}).filter(([, { hasRecovered }]) => !hasRecovered).map(([name]) =>
    name
  );
  if (failing.length > 0) {
    texts.push(`${failing.join(", ")} failed when the run ended, and may have been down for longer.`);
  }
  if (bystanders !== undefined && isHarmed(bystanders) && isHarmExcused(recording)) {
    texts.push(`Bystanders were harmed, which is not judged after a loss of the quorum: ${harmText(bystanders)}.`);
  }
  return [...texts.map((text) => ({ text, inconclusive: [] })), ...stallCaveats(recording)];
}

/** A limit that the unobserved time exceeds is inconclusive. The probes share one sentence, which a report prints once. */
function stallCaveats({ traffic }: RunRecording): Caveat[] {
  const longestMs = Math.max(0, ...traffic.map(({ unobservedMs = 0 }) => unobservedMs));
  const text = `For ${timerText(longestMs)} in all, operations were slow while the probes' own process stalled, and ` +
    "were not counted as late. An outage in that time may have been missed.";
  return traffic.flatMap(({ name, unobservedMs: durationMs = 0 }) =>
    durationMs === 0 ? [] : [{ text, inconclusive: [], unmeasured: { traffic: name, durationMs } }]
  );
}
