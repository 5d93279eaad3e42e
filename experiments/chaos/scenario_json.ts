/** Rearranges an experiment's report into the JSON of the built-in scenarios, which docs/chaos.md describes. */
import { must } from "../../base/assert.ts";
import { timersOf } from "../../cluster/model/mod.ts";
import type { Failover, FaultTimeline } from "../engine/analysis/failover.ts";
import type { HistoryVerdict } from "../engine/analysis/history.ts";
import type { RunResult } from "../engine/analysis/run_result.ts";
import type { WindowChecks } from "../engine/checkers/window_checks.ts";
import { type NemesisKind, nemesisKinds } from "../engine/steps/nemesis.ts";
import { etcdVariants } from "./scenario_experiment.ts";
import type { ScenarioSettings } from "./scenario_file.ts";

interface WhatWasRun {
  readonly scenario: ScenarioSettings["scenario"];
  readonly seed: number;
  readonly timers: string;
  readonly cores: number;
  readonly load: { readonly operationsPerSecond: number; readonly operations: number; readonly shed: number };
  readonly green: boolean;
}

export interface ScenarioReport
  extends
    WhatWasRun,
    Omit<Failover, "isProbed" | "unanswered" | "faults">,
    Omit<HistoryVerdict, "operations" | "shed"> {
  readonly subject: string;
  readonly kills: number;
  readonly runs: readonly FaultTimeline[];
}

export interface NemesisReport extends WhatWasRun, Omit<WindowChecks, "sent" | "shed"> {
  readonly elapsedMs: number;
  readonly faults: Readonly<Record<NemesisKind, number>>;
  readonly memoryBytes: number;
  /** The reason why the run ended early, or null if it did not. */
  readonly ended: string | null;
}

/** @param run must have been carried out to its end */
export function scenarioReportOf(run: RunResult, settings: ScenarioSettings): ScenarioReport {
  const { history, failover } = run.traffic[0] ?? {};
  const { operations, shed, conclusion: ofHistory, ...checks } = must(history, "a scenario has a history");
  const { isProbed: _, unanswered, faults, ...figures } = must(failover, "a history has failovers");
  const conclusion = unanswered.length > 0 ? "red" : ofHistory;
  const { subject, timers, nameOf } = namingOf(run, settings);
  return {
    subject,
    scenario: settings.scenario,
    seed: run.seed,
    kills: faults.length,
    load: { operationsPerSecond: settings.rate, operations, shed },
    timers,
    cores: navigator.hardwareConcurrency,
    ...figures,
    ...checks,
    conclusion,
    green: conclusion === "green",
    runs: faults.map((each) => ({
      ...each,
      target: nameOf(each.target),
      newLeader: each.newLeader && nameOf(each.newLeader),
    })),
  };
}

/** Returns the words that this JSON has for the subject, its timers and the targets of its faults. */
function namingOf({ variant, setup }: RunResult, { scenario, on, bug }: ScenarioSettings) {
  const own = { timers: setup.timerProfile as string, nameOf: (name: string) => name };
  const [etcdTimers] = Object.entries(etcdVariants).find(([, name]) => name === variant) ?? [];
  if (etcdTimers !== undefined) {
    const { tickMs, heartbeatTicks, electionTicks } = timersOf(setup.timerProfile).store;
    return {
      subject: `${setup.subject}, ${etcdTimers} timers`,
      timers: `heartbeat ${tickMs * heartbeatTicks} ms, election ${tickMs * electionTicks} ms`,
      nameOf: (name: string) => name.replace("store-", "etcd-"),
    };
  }
  const clock = setup.system === "virtual" ? ", in virtual time" : "";
  if (scenario === "machine-loss" && clock === "") {
    const nameOf = (name: string) => name.replace(/^control-plane-(\d)$/, (_, number) => `machine ${"abc"[number]}`);
    return { ...own, subject: "sauropod on three machines, through the API", nameOf };
  }
  const store = bug === undefined ? "sauropod store" : `sauropod store with ${bug}`;
  return { ...own, subject: (on === "api" ? "sauropod, through the API" : store) + clock };
}

/** @param run must have begun its traffic */
export function nemesisReportOf(
  run: RunResult,
  { rate }: ScenarioSettings,
  { isInterrupted, memoryBytes }: { readonly isInterrupted: boolean; readonly memoryBytes: number },
): NemesisReport {
  const { sent, shed, ...checks } = must(run.traffic[0]?.windows, "the nemesis is checked in windows");
  const counts = nemesisKinds.map((kind) => [kind, run.nemesis?.[kind] ?? 0]);
  return {
    scenario: "nemesis",
    seed: run.seed,
    timers: run.setup.timerProfile,
    cores: navigator.hardwareConcurrency,
    elapsedMs: run.durationMs,
    load: { operationsPerSecond: rate, operations: sent, shed },
    faults: Object.fromEntries(counts),
    ...checks,
    memoryBytes,
    ended: isInterrupted ? "interrupted" : run.stoppedBy ?? null,
    green: !isInterrupted && run.problems.length === 0,
  };
}
