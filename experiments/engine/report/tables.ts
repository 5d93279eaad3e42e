/** The tables and sentences that the text and the HTML report share. The first row of a table is its head. */
import { readTimer, timerNames, timersOf } from "../../../cluster/model/mod.ts";
import { acceptanceHint, doubtText, isOpen } from "../../report/doubts.ts";
import type { Difference } from "../../report/statistics.ts";
import { counted, percentNumber, shareText, type Table, timeText } from "../../report/text.ts";
import { timerText } from "../analysis/causes.ts";
import type {
  Comparison,
  ExpectationResult,
  ExperimentReport,
  ExperimentVerdict,
  VariantSummary,
} from "../analysis/report.ts";
import type { RunResult } from "../analysis/run_result.ts";
import type { Setup, TimelineEvent } from "../recording/rows.ts";

export function setupText(
  { controlPlanes, workers, hollowNodes, zones, runtime, timerProfile, timersMs, ...rest }: Setup,
): string {
  if (rest.system === "context") {
    return `${rest.subject}: Kubernetes ${rest.kubernetesVersion}, ${counted(workers, "node")}`;
  }
  const changed = timerNames.filter((name) => timersMs[name] !== readTimer(timersOf(timerProfile), name));
  return [
    ...rest.system === "kubernetes" ? [`Kubernetes ${rest.kubernetesVersion}`] : [],
    ...rest.etcdVersion === undefined ? [] : [`etcd ${rest.etcdVersion}`],
    ...rest.subject === undefined
      ? [counted(controlPlanes, "control plane"), `${counted(workers, "worker")} (${runtime})`]
      : [rest.subject],
    ...hollowNodes > 0 ? [counted(hollowNodes, "simulated node")] : [],
    ...zones > 0 ? [counted(zones, "zone")] : [],
    `timers ${[timerProfile, ...changed.map((name) => `${name}=${timerText(timersMs[name])}`)].join(" ")}`,
    ...rest.hasRateLimits ? ["client rate limits"] : [],
    ...rest.hasSchedulerConfig ? ["its own scheduler configuration"] : [],
    ...rest.standingFaults.map((line) => `standing fault: ${line}`),
  ].join(", ");
}

export function provenanceText({ file, seed, runs, version, cores, loadAverage }: ExperimentReport): string {
  return `${file}: ${counted(runs.length, "run")} from seed ${seed}; Sauropod ${version} on ${
    counted(cores, "core")
  } at load ${loadAverage}`;
}

/** Adds a first column for the variant, unless there is only one. */
function byVariant(head: string[], rows: readonly (readonly [variant: string, ...cells: string[]])[]): Table {
  const isVaried = rows.some(([variant]) => variant !== "");
  return [["variant", ...head], ...rows].map((row) => row.slice(isVaried ? 0 : 1));
}

export function trafficTable(variants: readonly VariantSummary[]): Table {
  const spread = ({ mean, max }: { mean: number; max: number }) =>
    mean === max ? timeText(max) : `${timeText(mean)}, max ${timeText(max)}`;
  const rows = variants.flatMap(({ name: variant, traffic }) =>
    traffic.map(({ outageCount: count, latencyMs: { p50, p99, max }, ...each }) =>
      [
        variant,
        each.name,
        `${each.requests}`,
        `${each.failed}`,
        shareText(each.failedShare),
        count.mean === count.max ? `${count.max}` : `up to ${count.max}`,
        ...[each.outageSumMs, each.outageMs].map((ms) => (each.hasRecovered ? "" : "over ") + spread(ms)),
        spread(each.gapMs),
        ...[p50, p99, max].map((ms) => ms === null ? "-" : timeText(ms)),
      ] as const
    )
  );
  const figures = ["outages", "their sum", "first to last", "gap", "p50", "p99", "max"];
  return byVariant(["traffic", "requests", "failed", "share", ...figures], rows);
}

/** Says over which time the shares of failed requests are taken. */
export function windowText({ windowMs, runs }: ExperimentReport): string {
  const lengths = runs.map(({ durationMs }) => durationMs).filter((ms) => ms > 0);
  const window = timeText(windowMs);
  const hasOnlyClients = runs.every(({ traffic }) => traffic.every(({ client }) => client !== undefined));
  if (hasOnlyClients) return "The share is that of a client's operations that failed, or whose outcome is unknown.";
  if (lengths.every((ms) => ms === windowMs)) {
    return `The share is that of the failed requests in ${lengths.length > 1 ? "each" : "the"} whole run of ${window}.`;
  }
  const shorter = lengths.filter((ms) => ms < windowMs).length;
  const haveRecovered = runs.every(({ traffic }) => traffic.every(({ hasRecovered }) => hasRecovered));
  return `The share is that of the failed requests in the first ${window} of each run` +
    (haveRecovered ? ", which hold every failure." : ". Some traffic was still failing when its run ended.") +
    (shorter > 0 ? ` For ${counted(shorter, "run")} that ended sooner, the rest is taken to be as the end was.` : "");
}

/** Returns a run's outages with times that count as those of its timeline do. */
export function outageTable({ traffic, timeline }: RunResult): Table {
  const zeroMs = zeroOf(timeline);
  return [
    ["outage of", "from", "to", "length", "failed", "after the step"],
    ...traffic.flatMap(({ name, outages, hasRecovered }) =>
      outages.map(({ startMs, endMs, durationMs, failed, requests, step, line }, i) => [
        name,
        timeText(startMs - zeroMs),
        timeText(endMs - zeroMs),
        (hasRecovered || i < outages.length - 1 ? "" : "over ") + timeText(durationMs),
        `${failed} of ${requests}`,
        step === null ? "-" : `${step} (line ${line})`,
      ])
    ),
  ];
}

/** @param unit follows the mean, if `format` gives no unit itself */
function differenceText({ mean, interval, isShown }: Difference, format: (value: number) => string, unit = ""): string {
  const signed = (value: number) => (value > 0 ? "+" : "") + format(value);
  if (interval === null) return `${signed(mean)}${unit} in one run`;
  return isShown ? `${signed(mean)}${unit} (${interval.map(signed).join(" to ")})` : "no difference shown";
}

export function comparisonTable(comparisons: readonly Comparison[]): Table {
  return [
    [`compared with ${comparisons[0]?.baseline}`, "traffic", "sum of outages (95 %)", "first to last", "gap", "share"],
    ...comparisons.map(({ variant, traffic, outageSumMs, outageMs, gapMs, failedShare }) => [
      variant,
      traffic,
      differenceText(outageSumMs, timeText),
      differenceText(outageMs, timeText),
      differenceText(gapMs, timeText),
      differenceText(failedShare, percentNumber, " points"),
    ]),
  ];
}

export function verdictText(
  { variant, traffic, figure, limit, worst, verdict }: ExpectationResult,
  { windowMs, variants }: ExperimentReport,
): string {
  const subject = `${variant === "" ? "" : `${variant}: `}${traffic}`;
  if (figure === "linearizable") {
    if (worst === null) return `${subject}: linearizability is undecided`;
    return `${subject}: the reads and writes are ${worst > limit ? "not " : ""}linearizable`;
  }
  const format = figure === "failed" ? shareText : figure === "lost" ? String : timeText;
  const summary = variants.find(({ name }) => name === variant)?.traffic.find(({ name }) => name === traffic);
  const count = summary?.outageCount.max ?? 0;
  const isLowerBound = figure.startsWith("outage") && summary?.hasRecovered === false;
  const scope = figure === "failed"
    ? ` in ${timeText(windowMs)}`
    : figure === "outage" && count > 1
    ? ` from the first failure to the last, with the time between ${count} outages`
    : "";
  const found = worst === null
    ? figure === "lost" ? "is unknown" : "was not measured"
    : verdict !== "red" || worst > limit
    ? `is ${isLowerBound ? "over " : ""}${format(worst)}${scope}`
    : "had not ended";
  return `${subject}: ${figure} ${found}; the limit is ${format(limit)}`;
}

const verdictReasons: Readonly<Record<ExperimentVerdict, string>> = {
  green: "Every expectation held",
  red: "An expectation or a run failed",
  inconclusive: "The limits held, but the traffic did not measure what the steps were aimed at",
  "no expectations": "The file sets no limits, so the figures were not judged",
};

/** Returns the sentence that follows the verdict. */
export function verdictReason({ verdict, caveats, runs, expectations, interrupted }: ExperimentReport): string {
  if (interrupted) return "The experiment was interrupted.";
  if (verdict === "inconclusive" && runs.some(({ linearizable }) => linearizable === null)) {
    return "No expectation failed, but a history could not be judged.";
  }
  const isLeftDown = runs.some(({ availability }) =>
    Object.values(availability ?? {}).some((each) => !each.hasRecovered)
  );
  if (verdict === "inconclusive" && isLeftDown) return "Nothing failed, but a probe was still down when its run ended.";
  const isQualified = verdict === "green" && caveats.length > 0;
  const isOfProbes = verdict === "green" && expectations.length === 0 && runs.some(({ availability }) => availability);
  return `${isOfProbes ? "Every check of the control plane passed" : verdictReasons[verdict]}${
    isQualified ? `, with ${counted(caveats.length, "caveat")}` : ""
  }.`;
}

/** Returns the notes other than the caveats, which stand beside the verdict. */
export function otherNotes({ notes, caveats }: ExperimentReport): string[] {
  return notes.slice(caveats.length);
}

/** Returns the time of the first fault or step, from which a report counts. */
export function zeroOf(timeline: readonly TimelineEvent[]): number {
  return timeline.find(({ event }) => event === "fault" || event === "step")?.atMs ?? 0;
}

/** Events of one kind that follow each other within this time share a row. */
const burstMs = 1_000;
/** If more nodes than this have an event of one kind, those within a minute share a row. */
const separateNodesMax = 10;
const nodeBurstMs = 60_000;

/** Returns an event's cause, and for a fault or a healing that was slow, how long it took. */
export function causeText({ event, cause, tookMs }: TimelineEvent): string {
  if (tookMs === undefined) return cause;
  return `${cause}; ${event === "fault" ? "taking effect" : "healing"} took up to ${timeText(tookMs)}`;
}

/** Returns a timeline with times that count from the first fault or step. */
export function timelineTable(timeline: readonly TimelineEvent[]): Table {
  const zeroMs = zeroOf(timeline);
  const bursts: [TimelineEvent, ...TimelineEvent[]][] = [];
  const open = new Map<string, TimelineEvent[]>();
  const ofNodes = Map.groupBy(timeline.filter(({ object }) => object.startsWith("node/")), ({ event }) => event);
  const frequent = new Set(
    ofNodes.keys().filter((key) => new Set(ofNodes.get(key)?.map(({ object }) => object)).size > separateNodesMax),
  );
  for (const each of timeline) {
    const isOfManyNodes = each.object.startsWith("node/") && frequent.has(each.event);
    // Pods share a row only within a namespace and with one cause, so that a pod of the DNS does not hide among others.
    const podsKey = `${each.object.replace(/[^/]*$/, "")} ${each.event === "scheduled" ? "" : each.cause}`;
    const key = `${each.event} ${each.object.startsWith("pod/") ? podsKey : isOfManyNodes ? "nodes" : each.object}`;
    const spanMs = isOfManyNodes ? nodeBurstMs : burstMs;
    const burst = open.get(key);
    if (burst?.[0] !== undefined && each.event !== "step" && each.atMs - burst[0].atMs < spanMs) burst.push(each);
    else open.set(key, bursts[bursts.push([each]) - 1] ?? []);
  }
  return [
    ["at", "wait", "event", "object", "why"],
    ...bursts.map(([first, ...others], i) => {
      const objects = [...new Set([first, ...others].map(({ object }) => object))].sort();
      const more = objects.length - 1;
      const gapMs = first.atMs - (bursts[i - 1]?.[0].atMs ?? first.atMs);
      const causes = [...new Set([first, ...others].map(causeText))];
      const cause = more === 0
        ? causeText(others.at(-1) ?? first)
        : causes.slice(0, 3).join(", ") + (causes.length > 3 ? ", ..." : "");
      const lastAtMs = (others.at(-1) ?? first).atMs;
      const until = lastAtMs - first.atMs < burstMs ? "" : `, until ${timeText(lastAtMs - zeroMs)}`;
      return [
        timeText(first.atMs - zeroMs),
        gapMs < 50 ? "" : `+${timeText(gapMs)}`,
        first.event,
        (more > 1 ? `${objects[0]} and ${more} more` : objects.join(", ")) + until,
        cause,
      ];
    }),
  ];
}

/** Returns each variant's worst run. */
export function worstRuns({ runs }: ExperimentReport): RunResult[] {
  return [...Map.groupBy(runs, ({ variant }) => variant).values()].flatMap((own) => worstFirst(own)[0] ?? []);
}

/** Sorts runs with a problem or a violation first, then those with most lost writes, and then by their outages. */
export function worstFirst(runs: readonly RunResult[]): RunResult[] {
  const badness = ({ problems, traffic }: RunResult) =>
    problems.length > 0
      ? Number.MAX_VALUE
      : Math.max(0, ...traffic.map(({ outageSumMs, gapMs }) => outageSumMs + gapMs));
  const lostIn = ({ problems, traffic, linearizable }: RunResult) =>
    problems.length > 0 || linearizable === false
      ? Number.MAX_VALUE
      : traffic.reduce((sum, { lost }) => sum + (lost ?? 0), 0);
  return runs.toSorted((a, b) => lostIn(b) - lostIn(a) || badness(b) - badness(a));
}

export function runTitle({ run, variant, seed }: Pick<RunResult, "run" | "variant" | "seed">): string {
  return `run ${run} (${variant === "" ? "" : `${variant}, `}seed ${seed})`;
}

export type FindingLabel = "ok" | "FAILED" | "unsure" | "caveat";

const labels = { green: "ok", red: "FAILED", inconclusive: "unsure" } as const;

function passedChecks({ runs }: ExperimentReport): string[] {
  const checks = runs.flatMap(({ checks }) => [...new Set(checks)]);
  return [...Map.groupBy(checks, (text) => text)].map(([text, { length }]) =>
    runs.length === 1 ? text : `${text} in ${length} of ${runs.length} runs`
  );
}

/** The caveats that count towards the verdict come first, each with its code. */
function caveatLines({ caveats, doubts, verdict }: ExperimentReport): string[] {
  const { counting = [], others = [] } = Object.groupBy(
    caveats.map((text) => ({ text, doubt: doubts.find((each) => text.endsWith(each.text)) })),
    ({ doubt }) => doubt === undefined ? "others" : "counting",
  );
  const hint = verdict === "inconclusive" ? acceptanceHint(doubts.filter(isOpen)) : "";
  return [
    ...counting.flatMap(({ text, doubt }, i) =>
      doubt ? `${doubtText({ ...doubt, text })} ${i === counting.length - 1 ? hint : ""}`.trim() : []
    ),
    ...others.map(({ text }) => text),
  ];
}

const labelOrder: readonly FindingLabel[] = ["FAILED", "unsure", "caveat", "ok"];

/** Returns a labelled line for each checked history, expectation, problem and caveat, the worst first. */
export function findingsOf(report: ExperimentReport): (readonly [label: FindingLabel, text: string])[] {
  const histories = report.runs.flatMap(({ traffic }) => traffic.flatMap(({ history }) => history ?? []));
  const sound = histories.filter(({ conclusion }) => conclusion === "green");
  const writes = sound.reduce((sum, { acknowledgedWrites }) => sum + acknowledgedWrites, 0);
  const checked =
    `${sound.length} of ${histories.length} histories are linearizable, with none of ${writes} acknowledged writes lost and no watch event missed`;
  const findings: (readonly [FindingLabel, string])[] = [
    ...report.runs.flatMap((run) => run.problems.map((problem) => ["FAILED", `${runTitle(run)}: ${problem}`] as const)),
    ...report.interrupted ? [["FAILED", "The experiment was interrupted"] as const] : [],
    ...histories.length > 0 ? [[sound.length === histories.length ? "ok" : "FAILED", checked] as const] : [],
    ...passedChecks(report).map((text) => ["ok", text] as const),
    ...report.expectations.map((each) => [labels[each.verdict], verdictText(each, report)] as const),
    ...caveatLines(report).map((text) => ["caveat", text] as const),
  ];
  return findings.sort(([a], [b]) => labelOrder.indexOf(a) - labelOrder.indexOf(b));
}
