/** Builds the parts of a report from the few fields that a test is about. */
import { must } from "../../../base/assert.ts";
import type { Availability, ProbeAvailability, ProbeOutage } from "../analysis/availability.ts";
import type { ExpectationResult, ExperimentReport, TrafficSummary, VariantSummary } from "../analysis/report.ts";
import { resultOf, type RunResult, type TrafficResult } from "../analysis/run_result.ts";
import { recordingOf, setup } from "../analysis/testing.ts";
import { byProbe, type ProbeName } from "../clients/probes.ts";
import type { EventName, TimelineEvent } from "../recording/rows.ts";

const quietRun = resultOf({ run: 1, variant: "", seed: 7 }, recordingOf(-1));

/** The default run lasts 10 s, in which no request of its traffic `a` fails. */
export function runOf(fields: Partial<RunResult> = {}): RunResult {
  return { ...quietRun, timeline: [], ...fields };
}

export function trafficOf(fields: Partial<TrafficResult> = {}): TrafficResult {
  return { ...must(quietRun.traffic[0], "the run has traffic"), ...fields };
}

export function reportWith(fields: Partial<ExperimentReport> = {}): ExperimentReport {
  return {
    file: "a.yaml",
    source: "",
    seed: 7,
    repeat: 1,
    version: "1",
    clock: "live",
    cores: 2,
    loadAverage: 0,
    interrupted: false,
    assumptions: [],
    green: true,
    verdict: "green",
    doubts: [],
    caveats: [],
    windowMs: 10_000,
    notes: [],
    variants: [],
    comparisons: [],
    expectations: [],
    runs: [runOf()],
    ...fields,
  };
}

export function spread(max: number, mean = max): TrafficSummary["gapMs"] {
  return { mean, max };
}

export function variantOf(name: string, ...items: Partial<TrafficSummary>[]): VariantSummary {
  const traffic = items.map((fields) => ({
    name: "a",
    requests: 100,
    failed: 0,
    failedShare: 0,
    outageCount: spread(0),
    outageSumMs: spread(0),
    outageMs: spread(0),
    gapMs: spread(0),
    hasRecovered: true,
    latencyMs: { count: 100, p50: 5, p90: 6, p99: null, max: 20 },
    ...fields,
  }));
  return { name, setup, runs: 1, traffic };
}

export function expectationOf(fields: Partial<ExpectationResult> = {}): ExpectationResult {
  const result = { worst: 20, ok: true, verdict: "green", caveats: [] } as const;
  return { variant: "", traffic: "a", figure: "gap", limit: 50, ...result, ...fields };
}

export function eventAt(atMs: number, event: EventName, object = "", cause = ""): TimelineEvent {
  return { atMs, event, object, cause };
}

export function outageOf(lengthMs: number, fields: Partial<ProbeOutage> = {}): ProbeOutage {
  return { fromMs: 1_000, toMs: 1_000 + lengthMs, share: 1, reason: "a cause", unexplainedMs: 0, ...fields };
}

/** Each probe has a resolution of 120 ms. */
export function availabilityWith(
  outagesOf: Partial<Record<ProbeName, readonly ProbeOutage[]>>,
  unrecovered?: ProbeName,
): Availability {
  function of(probe: ProbeName): ProbeAvailability {
    const outages = outagesOf[probe] ?? [];
    const downMs = outages.reduce((sum, { fromMs, toMs }) => sum + toMs - fromMs, 0);
    return { intervalMs: 20, lateMs: 100, downMs, outages, hasRecovered: probe !== unrecovered };
  }
  return byProbe(of);
}

/** Returns a run in which only writes were down. */
export function runDownFor(downMs: number, fields: Partial<RunResult> = {}): RunResult {
  return runOf({ availability: availabilityWith({ write: downMs === 0 ? [] : [outageOf(downMs)] }), ...fields });
}
