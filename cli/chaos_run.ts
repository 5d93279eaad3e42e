/** Implements `chaos run SCENARIO`: the flags become an experiment file, and its report becomes the scenario's JSON. */
import { checkClusterName, readSpec } from "../cluster/directory/mod.ts";
import { cliPlatform } from "../cluster/host/access/mod.ts";
import { exitCode, notReadyError, residentBytes, usageError } from "../cluster/system/mod.ts";
import { checkSupportsExperiment, scenarioExperiment } from "../experiments/chaos/scenario_experiment.ts";
import type { ScenarioSettings } from "../experiments/chaos/scenario_file.ts";
import { nemesisReportOf, scenarioReportOf } from "../experiments/chaos/scenario_json.ts";
import { isStoreScenario } from "../experiments/chaos/scenarios.ts";
import type { ExperimentReport } from "../experiments/engine/analysis/report.ts";
import { etcdVersion } from "../experiments/engine/subjects/etcd.ts";
import { isOpen } from "../experiments/report/doubts.ts";
import { type Outcome, type OutputOptions, runAndReport } from "./chaos_experiment.ts";
import { printNote } from "./output.ts";

export interface ChaosRunOptions extends Omit<ScenarioSettings, "seed">, OutputOptions {
  /** The cluster to use if it exists. */
  readonly name: string | undefined;
  readonly seed: number | undefined;
  readonly virtual: boolean;
  /** Another store to run the same experiment against, for comparison. */
  readonly against: "etcd" | undefined;
}

/** @return the exit code */
export async function chaosRun(options: ChaosRunOptions): Promise<number> {
  checkOptions(options);
  const { scenario, virtual, out, name = "default" } = options;
  const existing = virtual || scenario === "machine-loss" ? null : await readSpec(checkClusterName(name));
  if (existing !== null) checkSupportsExperiment(existing, options);
  const withEtcd = options.against !== undefined && await etcdVersion() !== null;
  if (options.against !== undefined && !withEtcd) {
    printNote("no etcd beside it: there is no program of that name (Debian: apt-get install etcd-server)");
  }
  const settings = { ...options, seed: options.seed ?? cliPlatform().random.int(2 ** 31) };
  if (options.bug !== undefined) printNote(`TEST-ONLY cluster: its store is wrong on purpose (${options.bug})`);
  return await runAndReport(
    await scenarioExperiment(settings, existing ?? (virtual ? "virtual" : "temporary"), { withEtcd }),
    { virtual, out, name: existing?.name },
    options,
    (report) => scenario === "nemesis" ? nemesisOutcome(report, settings) : scenarioOutcome(report, settings),
  );
}

/** With etcd, only Sauropod's own run decides the exit code. @throws CliError if a run could not be carried out */
function scenarioOutcome({ runs, interrupted, doubts }: ExperimentReport, settings: ScenarioSettings): Outcome {
  if (interrupted) return { json: undefined, code: exitCode.interrupted };
  for (const { stoppedBy } of runs) if (stoppedBy !== undefined) throw notReadyError(stoppedBy);
  const reports = runs.map((run) => withDoubts(scenarioReportOf(run, settings), doubts));
  const green = reports[0]?.green ?? false;
  return { json: reports.length > 1 ? { reports, green } : reports[0], code: green ? exitCode.ok : exitCode.violated };
}

/** A nemesis that ends early still reports what it has checked. @throws CliError if its traffic never began */
function nemesisOutcome({ runs: [run], interrupted, doubts }: ExperimentReport, settings: ScenarioSettings): Outcome {
  if (run?.traffic[0] === undefined) {
    if (interrupted) return { json: undefined, code: exitCode.interrupted };
    throw notReadyError(run?.stoppedBy ?? "Nothing was measured");
  }
  const json = withDoubts(
    nemesisReportOf(run, settings, { isInterrupted: interrupted, memoryBytes: residentBytes(Deno.pid) }),
    doubts,
  );
  return { json, code: interrupted ? exitCode.interrupted : json.green ? exitCode.ok : exitCode.violated };
}

function withDoubts<T extends { readonly green: boolean }>(report: T, doubts: ExperimentReport["doubts"]) {
  return { ...report, green: report.green && !doubts.some(isOpen), doubts };
}

function checkOptions({ scenario, on, bug, against, virtual, name }: ChaosRunOptions): void {
  if (virtual && (bug ?? against ?? name) !== undefined) {
    throw usageError(
      "--virtual simulates a cluster of its own, with a sound store: leave out --name, --bug and --against",
    );
  }
  if (scenario === "nemesis") return;
  if (against !== undefined && (on !== "store" || (scenario !== "leader-kill" && scenario !== "pause-leader"))) {
    throw usageError("--against etcd compares leader-kill and pause-leader, on the store itself");
  }
  if (scenario === "machine-loss" && (on === "store" || bug !== undefined)) {
    throw usageError("machine-loss is judged through the API: leave out --on store and --bug");
  }
  if (on === "store" && !isStoreScenario(scenario)) {
    throw usageError(`${scenario} hits no member of the store: use --on api`);
  }
  if (bug !== undefined && on !== "store") throw usageError("--bug is judged on the store itself: use --on store");
}
