/** The outages of a control plane's probes, and what their figures leave open. */
import type { ProbePace } from "../clients/probe_paces.ts";
import { type ByProbe, type ProbeName, probeNames } from "../clients/probes.ts";
import { baselineMs } from "../limits.ts";
import { requestErrors, type RunRecording, type Span, type TrafficRecording } from "../recording/rows.ts";
import type { Caveat } from "./caveats.ts";
import { timerText } from "./causes.ts";
import { explain, type Explanation } from "./outage_reasons.ts";
import { actingSteps, outagesOf } from "./outages.ts";

export interface ProbeOutage extends Span, Explanation {
  /** The share of the operations in this time that failed or were late. */
  readonly share: number;
}

export interface ProbeAvailability extends ProbePace {
  /** The sum of the outages' lengths, not weighted by their shares. */
  readonly downMs: number;
  readonly outages: readonly ProbeOutage[];
  /** False if the last outage had not ended when the run did. */
  readonly hasRecovered: boolean;
}

export type Availability = ByProbe<ProbeAvailability>;

/** A run that has seen its probes recover may still end with a slow operation, which must not reopen an earlier outage. */
export function withEndedOutages(recording: RunRecording): RunRecording {
  if (recording.endsBroken || recording.problems.length > 0) return recording;
  const sinceMs = recording.durationMs - baselineMs;
  const traffic = recording.traffic.map((each) => {
    if (each.probe === undefined || !each.isFailing) return each;
    const isFailing = each.requests.some(({ error, dueMs, latencyMs }) => error !== "" && dueMs + latencyMs >= sinceMs);
    return { ...each, isFailing };
  });
  return { ...recording, traffic };
}

/** Returns undefined for a run without the probes, or one that ended before they were recorded. */
export function availabilityOf(recording: RunRecording): Availability | undefined {
  const entries = recording.traffic.flatMap((traffic) =>
    traffic.probe === undefined || traffic.requests.length === 0
      ? []
      : [[traffic.probe.name, ofProbe(traffic, traffic.probe, recording)] as const]
  );
  // The cast is safe, because each standard name has an entry.
  return probeNames.every((name) => entries.some(([own]) => own === name))
    ? Object.fromEntries(entries) as Availability
    : undefined;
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
    const explanation = hasEnded
      ? explain({ ...span, share }, last, probe, recording)
      : { reason: null, unexplainedMs: 0 };
    return { ...span, share, ...explanation };
  });
  return {
    intervalMs: probe.intervalMs,
    lateMs: probe.lateMs,
    downMs: outages.reduce((sum, { fromMs, toMs }) => sum + toMs - fromMs, 0),
    outages,
    hasRecovered: !isFailing || outages.length === 0,
  };
}

/** Returns the longest time for which one of the probes was down without a cause in the run's faults. */
export function unexplainedMsOf(availability: Availability | undefined): number {
  const sums = Object.values(availability ?? {}).map(({ outages }) =>
    outages.reduce((sum, { unexplainedMs }) => sum + unexplainedMs, 0)
  );
  return Math.max(0, ...sums);
}

/** Says what the figures of the probes leave open. */
export function availabilityCaveats(availability: Availability | undefined, recording: RunRecording): Caveat[] {
  const namesWhere = (holds: (probe: ProbeAvailability) => boolean) =>
    Object.entries(availability ?? {}).filter(([, each]) => holds(each)).map(([name]) => name).join(", ");
  const open = namesWhere(({ outages }) => outages.some(({ unexplainedMs }) => unexplainedMs > 0));
  const hint = recording.setup.system === "virtual" ? "" : " A busy machine inflates the figures in that way.";
  const unexplained: Caveat = {
    code: "outage-unexplained",
    text: `Up to ${
      timerText(unexplainedMsOf(availability))
    } of the time in which ${open} failed has no cause in the faults.${hint}`,
    inconclusive: [],
  };
  const failing = namesWhere(({ hasRecovered }) => !hasRecovered);
  const unended: Caveat = {
    code: "probe-left-down",
    text: `${failing} failed when the run ended, and may have been down for longer.`,
    inconclusive: [],
    // Otherwise the run has seen the probes recover, or has a problem.
    ...recording.endsBroken && { coversChecks: true },
  };
  const cutShort: Caveat = {
    code: "run-cut-short",
    text: "The run stopped before the end of its steps, so its figures and its history say nothing about the rest.",
    inconclusive: recording.traffic.map(({ name }) => name),
  };
  return [
    ...availability !== undefined && recording.isCutShort ? [cutShort] : [],
    ...open === "" ? [] : [unexplained],
    ...failing === "" ? [] : [unended],
    ...stallCaveats(recording),
    ...availability === undefined ? [] : fullDiskCaveats(recording),
    ...earlyElectionCaveats(recording),
  ];
}

/** The kernel closes the sockets of a killed process, and a fault hides that only on connections that were dialled to it. */
function earlyElectionCaveats({ controlPlane, setup, traffic }: RunRecording): Caveat[] {
  const { silentMembers = [], endings = [] } = controlPlane ?? {};
  const timeoutMs = setup.timersMs["storeElection"] ?? 0;
  const wasReplacedEarly = ({ fromMs }: Span) =>
    endings.some(({ isStoreElection, atMs }) => isStoreElection && fromMs <= atMs && atMs < fromMs + timeoutMs);
  // With `upstream`, the store ignores closed connections.
  if (
    setup.system !== "live" || setup.timerProfile === "upstream" ||
    !silentMembers.some((each) => each.isOff && wasReplacedEarly(each))
  ) return [];
  const text =
    "The store saw its leader's connections close, and elected another at once. After a real loss of power " +
    "it would first wait for storeElection, as it does after a partition or in virtual time.";
  return traffic.filter(({ kind }) => kind === "api" || kind === "store").map(({ name }) => ({
    code: "early-election",
    text,
    inconclusive: [],
    unmeasured: { traffic: name, durationMs: timeoutMs },
  }));
}

/** The effect of a full disk depends on the room in a member's preallocated log, which the simulator does not reproduce. */
function fullDiskCaveats(recording: RunRecording): Caveat[] {
  const { controlPlane, setup, traffic } = recording;
  const spans = controlPlane?.withFullDisk ?? [];
  if (spans.length === 0) return [];
  const text = "A real member of the store can write a few MB to its preallocated log on a full disk";
  if (setup.system === "virtual") {
    const difference = "and then serves reads. A simulated one has less room, and may stop altogether";
    return [{
      code: "full-disk-simulated",
      text: `${text}, ${difference}, so these outages can be longer than real ones.`,
      inconclusive: [],
    }];
  }
  if (spans.every((span) => beganOutage(span, recording))) return [];
  return [{
    code: "full-disk-unnoticed",
    text: `${text}. No failure of the API or the store can be told from the effects of other steps, so the disk may ` +
      "have had none. What the report says about the quorum counts the member as lost all the same.",
    inconclusive: traffic.map(({ name }) => name),
    coversChecks: true,
  }];
}

/** Returns whether requests to the API or the store began to fail under a full disk, with no other cause in sight. */
function beganOutage(fullDisk: Span, { controlPlane, traffic, steps }: RunRecording): boolean {
  // A kill has no length, and the recording does not say when its process was back.
  const otherFaults = (controlPlane?.withOtherFault ?? [])
    .map(({ fromMs, toMs }) => ({ fromMs, toMs: toMs === fromMs ? Infinity : toMs }));
  const nextStepMs = actingSteps(steps).find(({ atMs }) => atMs > fullDisk.fromMs)?.atMs ?? Infinity;
  return traffic.filter(({ kind }) => kind === "api" || kind === "store").some(({ requests }) =>
    outagesOf(requests.filter(({ error }) => error !== requestErrors.late), steps).some(({ first }) => {
      const endMs = first.dueMs + first.latencyMs;
      const overlaps = ({ fromMs, toMs }: Span) => fromMs <= endMs && first.dueMs <= toMs;
      return first.error !== "" && endMs < nextStepMs && overlaps(fullDisk) && !otherFaults.some(overlaps);
    })
  );
}

/** A limit that the unobserved time exceeds is inconclusive. The probes share one sentence, which a report prints once. */
function stallCaveats({ traffic }: RunRecording): Caveat[] {
  const longestMs = Math.max(0, ...traffic.map(({ unobservedMs = 0 }) => unobservedMs));
  const text = `For ${timerText(longestMs)} in all, operations were slow while the probes' own process stalled, and ` +
    "were not counted as late. An outage in that time may have been missed.";
  return traffic.flatMap(({ name, unobservedMs: durationMs = 0 }) =>
    durationMs === 0 ? [] : [{
      code: "generator-stalled",
      text,
      inconclusive: [],
      unmeasured: { traffic: name, durationMs, prolongs: true },
    }]
  );
}
