import type { ChaosResult, ChaosTrial, ChaosTrialMilestone } from "../../addons/dashboard/mod.ts";
import { analyse } from "../../experiments/engine/consistency/analysis.ts";
import { apiSubject } from "../../experiments/engine/consistency/api_subject.ts";
import { runExperiment } from "../../experiments/engine/consistency/experiment.ts";
import { reportText } from "../../experiments/engine/consistency/report_text.ts";
import type { Scenario } from "../../experiments/engine/consistency/scenarios.ts";
import { isAckedWrite } from "../../experiments/engine/consistency/strikes.ts";
import type { SystemUnderTest } from "../../experiments/engine/consistency/subject.ts";
import type { Platform } from "../../platform/mod.ts";
import type { ClusterSpec } from "../../cluster/model/mod.ts";

export interface RunningTrial {
  view(): ChaosTrial;
  /** Stops the run and resolves once all faults are undone. */
  stop(): Promise<void>;
}

const requestsPerSecond = 100;
/** How long the supervisor may still report a killed process as ready. */
const exitDetectionMs = 300;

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

  const subject = apiSubject(spec, platform);
  const observed: SystemUnderTest = {
    ...subject,
    inject(...args) {
      // This time is provisional. `onRun` replaces it with the exact time after the fault ends.
      mark("fault", faultAt = clock.monotonic());
      return subject.inject(...args);
    },
    async awaitRecovery() {
      if (marks.has("fault")) await platform.timers.sleep(Math.max(0, faultAt + exitDetectionMs - clock.monotonic()));
      await subject.awaitRecovery();
      if (marks.has("fault")) mark("recovered", clock.monotonic());
    },
  };

  async function run(): Promise<ChaosResult> {
    const recording = await runExperiment(observed, {
      scenario,
      rate: requestsPerSecond,
      repeat: 1,
      seed: random.int(2 ** 31),
      signal: stopped.signal,
      onRecord(record) {
        const now = clock.monotonic();
        elapsedMs = now - startedAt;
        requests.push([
          Math.round(record.dueAt - startedAt),
          Math.round((now - record.dueAt) * 10) / 10,
          !record.error,
        ]);
        if (!marks.has("write") && isAckedWrite(record) && record.operation.calledAt >= faultAt) mark("write", now);
      },
      onRun(_, { at, target, newLeader }) {
        mark("fault", faultAt = at, target);
        if (newLeader !== null) mark("leader", newLeader.at, newLeader.name);
      },
    }, platform);
    const report = analyse(recording);
    const { runs: [timeline], watches } = report;
    if (timeline?.firstAckMs) mark("write", faultAt + timeline.firstAckMs);
    if (timeline?.watchesResumedMs) mark("watches", faultAt + timeline.watchesResumedMs);
    // The new leader's log has an earlier, more accurate election time than the supervisor.
    const electionNote = timeline?.notes.find(({ what }) => what.startsWith("leads"));
    if (electionNote !== undefined) mark("leader", faultAt + electionNote.atMs, electionNote.member);
    return {
      conclusion: report.conclusion,
      gapMs: report.gapMs.max,
      acknowledged: report.acknowledgedWrites,
      lost: report.lostAcknowledgedWrites,
      watchErrors: watches.gaps + watches.duplicates + watches.disorders,
      report: reportText(report),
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
