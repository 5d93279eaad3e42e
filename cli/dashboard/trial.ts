import type { ChaosResult, ChaosTrial, ChaosTrialMilestone } from "../../addons/dashboard/mod.ts";
import { checkSupportsExperiment, scenarioExperiment } from "../../experiments/chaos/scenario_experiment.ts";
import type { ScenarioSettings } from "../../experiments/chaos/scenario_file.ts";
import { scenarioReportOf } from "../../experiments/chaos/scenario_json.ts";
import type { Scenario } from "../../experiments/chaos/scenarios.ts";
import { isAckedWrite } from "../../experiments/engine/clients/load.ts";
import { type ExperimentProgress, runPipeline } from "../../experiments/engine/pipeline.ts";
import { hasBecomeLeader } from "../../experiments/engine/recording/rows.ts";
import { experimentText } from "../../experiments/engine/report/text.ts";
import type { Platform } from "../../platform/mod.ts";
import type { ClusterSpec } from "../../cluster/model/mod.ts";

export interface RunningTrial {
  view(): ChaosTrial;
  /** Stops the run and resolves once all faults are undone. */
  stop(): Promise<void>;
}

const requestsPerSecond = 100;

/** Starts the equivalent of `cluster chaos run SCENARIO --repeat 1` and exposes its live progress. */
export function startChaosRun(spec: ClusterSpec, scenario: Scenario, platform: Platform): RunningTrial {
  const { clock, random } = platform;
  const startedAt = clock.monotonic();
  const requests: ChaosTrial["requests"][number][] = [];
  const marks = new Map<ChaosTrialMilestone["what"], ChaosTrialMilestone>();
  const mark = (what: ChaosTrialMilestone["what"], at: number, who = "") =>
    marks.set(what, { what, atMs: at - startedAt, who });
  const stopped = new AbortController();
  let faultAt = Infinity;
  let elapsedMs = 0;
  let outcome: ChaosTrial["outcome"] = null;

  function onProgress(progress: ExperimentProgress): void {
    const now = clock.monotonic();
    if (progress.kind === "operation") {
      const { record } = progress;
      elapsedMs = now - startedAt;
      requests.push([Math.round(record.dueAt - startedAt), Math.round((now - record.dueAt) * 10) / 10, !record.error]);
      if (!marks.has("write") && isAckedWrite(record) && record.operation.calledAt >= faultAt) mark("write", now);
    } else if (progress.kind === "event") {
      const { event, object } = progress.event;
      if (event === "fault") mark("fault", faultAt = now, object);
      else if (event === "recovered") mark("recovered", now);
      else if (event === "leader elected" && !object.startsWith("lease/")) mark("leader", now, object);
    }
  }

  async function run(): Promise<ChaosResult> {
    const settings: ScenarioSettings = {
      scenario,
      rate: requestsPerSecond,
      repeat: 1,
      forMs: 0,
      seed: random.int(2 ** 31),
      on: "api",
      timers: spec.timers,
      bug: spec.bug,
    };
    checkSupportsExperiment(spec, settings);
    const options = { name: spec.name, signal: stopped.signal, onProgress };
    const whole = await runPipeline(await scenarioExperiment(settings, spec), options, async () => {});
    const [result] = whole.runs;
    if (result === undefined || result.stoppedBy !== undefined) throw new Error(result?.stoppedBy ?? "Interrupted");
    const report = scenarioReportOf(result, settings);
    const { runs: [timeline], watches } = report;
    if (timeline?.newLeaderMs) mark("leader", faultAt + timeline.newLeaderMs, timeline.newLeader ?? "");
    if (timeline?.firstAckMs) mark("write", faultAt + timeline.firstAckMs);
    if (timeline?.watchesResumedMs) mark("watches", faultAt + timeline.watchesResumedMs);
    // The new leader's log has an earlier, more accurate election time than the supervisor.
    const electionNote = timeline?.notes.find(hasBecomeLeader);
    if (electionNote !== undefined) mark("leader", faultAt + electionNote.atMs, electionNote.member);
    return {
      conclusion: report.conclusion,
      gapMs: report.gapMs.max,
      acknowledged: report.acknowledgedWrites,
      lost: report.lostAcknowledgedWrites,
      watchErrors: watches.gaps + watches.duplicates + watches.disorders,
      report: experimentText(whole),
    };
  }

  const ended = run().catch((error: Error) => ({ error: error.message })).then((result) => void (outcome = result));
  return {
    view: () => ({
      scenario,
      elapsedMs,
      requests,
      marks: [...marks.values()].sort((a, b) => a.atMs - b.atMs),
      outcome,
    }),
    stop() {
      stopped.abort();
      return ended;
    },
  };
}
