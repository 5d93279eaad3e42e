/** Reduces the recording of one run to its figures. */
import { omitUndefined } from "../../../base/objects.ts";
import { type Percentiles, percentiles, supportedOnly } from "../../report/statistics.ts";
import type { WindowChecks } from "../checkers/window_checks.ts";
import type { FailureCase } from "../experiment_file/types.ts";
import type {
  Bystanders,
  ClientRecording,
  ControllerFigures,
  ProcessLane,
  RequestRow,
  RunRecording,
  Setup,
  StepRow,
  TimelineEvent,
  TrafficRecording,
} from "../recording/rows.ts";
import { type Availability, availabilityCaveats, availabilityOf, withEndedOutages } from "./availability.ts";
import { type Caveat, caveatsOf } from "./caveats.ts";
import { dotsOf, type OperationDots } from "./dots.ts";
import { type Failover, failoverOf } from "./failover.ts";
import { waitsOf } from "./gaps.ts";
import { bystanderCaveats, bystanderProblems, lostQuorum } from "./harm.ts";
import { checkHistory, historyProblems, type HistoryVerdict, windowProblems } from "./history.ts";
import { excerptsOf, type LogExcerpt, plainText } from "./log_excerpts.ts";
import { type Outage, type OutageEdge, outagesOf } from "./outages.ts";
import { checkRegisters, type RegistersResult } from "./registers.ts";
import { serverChanges, writesByServer } from "./servers.ts";
import { type TwoWriters, twoWritersOf } from "./two_writers.ts";

export interface TrafficResult {
  readonly name: string;
  /** The requests a second that the file asks for, or that a client pod made on average. */
  readonly rate: number;
  readonly requests: number;
  readonly failed: number;
  /** The time from the first failed request to the last, including any time between two outages. */
  readonly outageMs: number;
  readonly outages: readonly Outage[];
  readonly outageSumMs: number;
  /** Whether any request was modelled rather than sent. */
  readonly isModelled: boolean;
  /** False if requests were still failing when the run ended, so that the outage is only a lower bound. */
  readonly hasRecovered: boolean;
  /** The longest time in which requests were due and none succeeded. For the API and the store, only writes count. */
  readonly gapMs: number;
  /** The latency of all requests. That of a failed one is the time until it failed. */
  readonly latencyMs: Percentiles;
  readonly errors: Readonly<Record<string, number>>;
  /** The acknowledged writes that a client pod did not find again. It is null if that is unknown, as for other traffic. */
  readonly lost: number | null;
  readonly client?: ClientResult;
  /** The verdict on the history of the API or the store. */
  readonly history?: HistoryVerdict;
  /** For the same traffic, the time that each fault's failover took. */
  readonly failover?: Failover;
  /** For traffic with `window`, what the checks found. */
  readonly windows?: WindowChecks;
  /** For the operations of a probe, the name of the item that ran it. */
  readonly probeOf?: string;
  /** For traffic to the API or the store, and for its probes, the operations that the plot shows. */
  readonly dots?: OperationDots;
  /** The requests that succeeded and failed in each `bucketMs` of the run. */
  readonly buckets: {
    readonly bucketMs: number;
    readonly ok: readonly number[];
    readonly failed: readonly number[];
    readonly lost?: readonly number[];
    /** For a client pod, the writes that each server acknowledged, and how many of all those are lost. */
    readonly servers?: readonly { readonly name: string; readonly ok: readonly number[]; readonly lost: number }[];
  };
}

export interface ClientResult extends Omit<ClientRecording, "lost"> {
  /** When the first and the last of its lost writes were acknowledged. */
  readonly lostBetweenMs?: readonly [first: number, last: number];
}

export interface RunResult extends Partial<RegistersResult> {
  readonly run: number;
  readonly variant: string;
  readonly seed: number;
  /** The row of the scenario `control-plane` for which the run stands. */
  readonly case?: FailureCase;
  /** These two are those of the item `controlPlane`. */
  readonly availability?: Availability;
  readonly bystanders?: Bystanders;
  /** The restarts of the user's controller, and the times in which two of its replicas wrote. */
  readonly controller?: ControllerFigures;
  /** Whether its faults left no majority of the store that an apiserver and its clients could reach. */
  readonly lostQuorum?: true;
  /** Whether a fault of a run with the probes lasted until the traffic ended. */
  readonly endsBroken?: true;
  /** For traffic to the API or the store, the roles of the control plane's processes. */
  readonly processes?: readonly ProcessLane[];
  readonly setup: Setup;
  readonly durationMs: number;
  readonly traffic: readonly TrafficResult[];
  readonly steps: readonly Omit<StepRow, "reach" | "isCheckInFault" | "missed">[];
  readonly timeline: readonly TimelineEvent[];
  /** The caveats say what the run did not test, and the notes how its traffic treated the Services. */
  readonly caveats: readonly Caveat[];
  readonly notes: readonly string[];
  /** The periods in which client pods had writes acknowledged by several servers, if they name their servers. */
  readonly twoWriters?: readonly TwoWriters[];
  /** A sentence for each command, Job or client of the user's whose exit code was a verdict, and was 0. */
  readonly checks: readonly string[];
  readonly logs: readonly LogExcerpt[];
  readonly problems: readonly string[];
  /** The problem that kept the run from doing what the file says, if there was one. */
  readonly stoppedBy?: string;
  /** How many faults of each kind the `nemesis` steps injected. */
  readonly nemesis?: Readonly<Record<string, number>>;
  /** For a red run, the file in the directory of `--out` that has the steps of its nemesis. */
  readonly nemesisFile?: string;
}

const bucketsMax = 150;

export function resultOf(
  identity: Pick<RunResult, "run" | "variant" | "seed" | "case">,
  recorded: RunRecording,
): RunResult {
  const recording = withEndedOutages(recorded);
  const { setup, durationMs } = recording;
  const traffic = recording.traffic.map((each) => trafficResult(each, recording));
  const namesServers = recording.traffic.some(({ client, requests }) =>
    client && requests.some(({ pod }) => pod !== "")
  );
  const twoWriters = namesServers ? twoWritersOf(recording.traffic) : undefined;
  const timeline = [
    ...recording.timeline,
    ...recording.traffic.flatMap((each) => failureEvents(each, recording.steps)),
    ...traffic.flatMap(lostEvents),
    ...recording.traffic.flatMap(serverChanges),
    ...(twoWriters ?? []).flatMap((each) => writerEvents(each, durationMs)),
  ]
    .map((each) => ({ ...each, atMs: Math.round(each.atMs) })).toSorted((a, b) => a.atMs - b.atMs);
  const problems = [
    ...recording.problems,
    ...recording.traffic.flatMap(problemsOfSender),
    ...traffic.flatMap(problemsOfChecks),
    ...bystanderProblems(recording),
  ].map(plainText);
  const checks = [
    ...recording.checks ?? [],
    ...traffic.filter(({ client }) => client?.hasOperations === false && client.failure === null)
      .map(({ name }) => `${name} printed no operations, and exited with 0`),
  ];
  const availability = availabilityOf(recording);
  const judged = checkRegisters(recording.traffic);
  const hasReaction = timeline.some(({ event }) =>
    !["fault", "step", "affected", "healed", "recovered"].includes(event)
  );
  if (
    problems.length === 0 && traffic.length === 0 && checks.length === 0 && !hasReaction &&
    !recording.steps.some(isWaitForJob)
  ) {
    problems.push("nothing was measured: there is no traffic, and the run ended before the cluster reacted");
  }
  return {
    ...identity,
    ...availability && recording.endsBroken && { endsBroken: true },
    ...lostQuorum(recording) && { lostQuorum: true },
    ...omitUndefined({ availability, bystanders: recording.bystanders, processes: recording.controlPlane?.processes }),
    ...omitUndefined({ controller: recording.controller }),
    setup,
    durationMs: Math.round(durationMs),
    traffic,
    steps: recording.steps.map(({ atMs, kind, line, text }) => ({ atMs: Math.round(atMs), kind, line, text })),
    timeline,
    ...judged,
    caveats: [
      ...caveatsOf(recording),
      ...availabilityCaveats(availability, recording),
      ...bystanderCaveats(recording),
      ...undecidedCaveats(judged?.registers.whyUndecided),
    ],
    notes: [...recording.traffic.flatMap(({ notes = [] }) => notes), ...latencyNote(traffic)],
    checks,
    logs: excerptsOf(identity.run, recording.logs ?? []),
    problems,
    ...omitUndefined({ stoppedBy: recording.problems[0], nemesis: recording.nemesis, twoWriters }),
  };
}

function undecidedCaveats(why: string | undefined): Caveat[] {
  return why
    ? [{ code: "history-undecided", text: `Linearizability is undecided, because ${why}.`, inconclusive: [] }]
    : [];
}

function trafficResult(
  recording: TrafficRecording,
  { durationMs, steps, faults = [] }: RunRecording,
): TrafficResult {
  const { name, kind, rate, requests, isFailing, isModelled = false, history, windows, client, probeOf } = recording;
  const { lostWrites = [] } = recording;
  const found = outagesOf(requests, steps);
  const outages = found.map(({ outage }) => outage);
  const failures = requests.filter(hasFailed);
  const bucketMs = 10 ** Math.ceil(Math.log10(Math.max(100, 2_000 / (rate || 1), durationMs / bucketsMax / 3)));
  const counts = (rows: readonly RequestRow[]) => {
    const buckets = new Array<number>(Math.ceil(durationMs / bucketMs)).fill(0);
    for (const { dueMs } of rows) {
      buckets[Math.floor(dueMs / bucketMs)] = (buckets[Math.floor(dueMs / bucketMs)] ?? 0) + 1;
    }
    return buckets;
  };
  return {
    name,
    rate,
    requests: requests.length,
    failed: failures.length,
    outageMs: Math.round((found.at(-1)?.last.atMs ?? 0) - (found[0]?.first.atMs ?? 0)),
    outages,
    outageSumMs: outages.reduce((sum, { durationMs }) => sum + durationMs, 0),
    isModelled,
    hasRecovered: !isFailing || outages.length === 0,
    gapMs: Math.round(longestGap(recording, durationMs)),
    latencyMs: supportedOnly(percentiles(requests.map(({ latencyMs }) => latencyMs))),
    errors: Object.fromEntries(
      [...Map.groupBy(failures, ({ error }) => error)].map(([error, rows]) => [error, rows.length]),
    ),
    lost: client?.lost ?? null,
    ...client && { client: clientResult(client, lostWrites) },
    ...history && { history: checkHistory(history), failover: failoverOf(history, faults) },
    ...omitUndefined({ windows, probeOf }),
    ...(kind === "api" || kind === "store") && { dots: dotsOf(requests) },
    buckets: {
      bucketMs,
      ok: counts(requests.filter((row) => !hasFailed(row))),
      failed: counts(failures),
      ...client &&
        {
          lost: counts(requests.filter(isLost)),
          servers: writesByServer(requests).map(([name, rows]) => ({
            name,
            ok: counts(rows),
            lost: rows.filter(isLost).length,
          })),
        },
    },
  };
}

function clientResult({ lost: _, ...client }: ClientRecording, lostWrites: readonly RequestRow[]): ClientResult {
  // The writes of a concurrent client are not acknowledged in the order in which they were due.
  const ends = lostWrites.map(({ dueMs, latencyMs }) => Math.round(dueMs + latencyMs)).sort((a, b) => a - b);
  return { ...client, ...ends.length > 0 && { lostBetweenMs: [ends[0] ?? 0, ends.at(-1) ?? 0] } };
}

function lostEvents({ name, client, lost }: TrafficResult): TimelineEvent[] {
  if (client?.lostBetweenMs === undefined) return [];
  const [firstMs, lastMs] = client.lostBetweenMs;
  return [
    {
      atMs: firstMs,
      event: "first lost write",
      object: name,
      cause: "it was acknowledged, and is not there at the end",
    },
    { atMs: lastMs, event: "last lost write", object: name, cause: `${lost} of ${client.acknowledged} are lost` },
  ];
}

/** Two servers that wrote in the last seconds of a run were not seen to stop. */
const lastWritesMs = 2_000;

function writerEvents({ startMs, endMs, servers }: TwoWriters, durationMs: number): TimelineEvent[] {
  const object = servers.slice(0, 3).join(", ");
  return [
    { atMs: startMs, event: "two writers", object, cause: "each acknowledges writes" },
    ...endMs < durationMs - lastWritesMs ? [{ atMs: endMs, event: "one writer", object, cause: "" } as const] : [],
  ];
}

function latencyNote(traffic: readonly TrafficResult[]): string[] {
  const names = traffic.filter(({ client }) => client?.hasOperations && !client.timesItself).map(({ name }) => name);
  if (names.length === 0) return [];
  const whose = names.length === 1 ? "its" : "their";
  return [
    `The latencies of ${names.join(", ")} are the times between ${whose} lines, which are stamped every 100 ms. ` +
    'A line that ends with its own, as in "ok 7 db-0 3.2ms", is exact.',
  ];
}

function problemsOfSender({ name, problem, client, registers }: TrafficRecording): string[] {
  if (problem !== undefined) return [`${name}: ${problem}`];
  if (!client?.failure) return [];
  return [`${name}: ${client.hasOperations && !registers ? "lost is unknown, because " : ""}${client.failure}`];
}

/** A simulated Job passes no check, but the run has seen it end, and a caveat says what that is worth. */
function isWaitForJob({ kind, text }: StepRow): boolean {
  return kind === "wait" && /^wait\s+job/i.test(text);
}

function isLost({ lostId }: RequestRow): boolean {
  return lostId !== undefined;
}

function hasFailed({ error }: RequestRow): boolean {
  return error !== "";
}

function longestGap({ kind, requests, client }: TrafficRecording, durationMs: number): number {
  const counted = requests.filter(({ isRead }) => !isRead);
  const attempts = counted.map((row) => ({
    dueMs: row.dueMs,
    succeededAtMs: hasFailed(row) ? null : row.dueMs + row.latencyMs,
  }));
  // The gap around an application's failure runs from success to success, since it may have begun right after one.
  const failedAtMs = new Set(
    kind === "api" || kind === "store" ? [] : counted.filter(hasFailed).map(({ dueMs }) => dueMs),
  );
  return waitsOf(attempts, durationMs).reduce((longest, { fromMs, toMs }, i, all) => {
    // A client pod sets its own pace, so its silence may be a wait too.
    const sinceMs = client !== undefined || failedAtMs.has(fromMs) ? all[i - 1]?.toMs ?? 0 : fromMs;
    return Math.max(longest, toMs - sinceMs);
  }, 0);
}

function failureEvents({ name, requests, isFailing }: TrafficRecording, steps: readonly StepRow[]): TimelineEvent[] {
  const causeOf = ({ error, pod, blockedMs = 0 }: OutageEdge) =>
    (error || `no operation for ${(blockedMs / 1_000).toFixed(1)} s`) + (pod === "" ? "" : ` (${pod})`);
  return outagesOf(requests, steps).flatMap(({ first, last }, i, all): TimelineEvent[] => {
    const isLast = i === all.length - 1;
    return [
      { atMs: first.atMs, event: i === 0 ? "first failure" : "failures resume", object: name, cause: causeOf(first) },
      {
        atMs: last.atMs,
        event: isLast ? "last failure" : "failures end",
        object: name,
        cause: causeOf(last) + (isLast && isFailing ? "; the run ended before they did" : ""),
      },
    ];
  });
}

function problemsOfChecks({ name, history, failover, windows }: TrafficResult): string[] {
  return [
    ...history === undefined ? [] : historyProblems(history),
    ...failover?.unanswered.map((target) => `nothing succeeded after the fault of ${target}`) ?? [],
    ...windows === undefined ? [] : windowProblems(windows),
  ].map((problem) => `${name}: ${problem}`);
}
