/** Collects the runs of a benchmark or a question, writes each as it ends, and makes their report. */
import { resolve } from "node:path";
import { ownVersion } from "../../cluster/directory/mod.ts";
import { redactedAssignments } from "../input/option_values.ts";
import { type Doubt, isOpen, reportedDoubts } from "../report/doubts.ts";
import { lockDirectory, writeFiles } from "../report/output_files.ts";
import { auditNotes } from "./analysis/audit_notes.ts";
import type { FinishedBenchRun } from "./analysis/run_result.ts";
import { summarize } from "./analysis/summary.ts";
import { hasQueue } from "./contenders.ts";
import type { BenchInput } from "./input/cases.ts";
import type { BenchRecording } from "./pod_log.ts";
import { parsePolicy } from "./policy_names.ts";
import {
  appendRun,
  beginDirectory,
  finishDirectory,
  type ReportPage,
  type RunKinds,
  writeHistogram,
} from "./report/directory.ts";
import { jobNotes } from "./report/job_tables.ts";
import { publishedContenders } from "./report/redact.ts";
import { isPlainReplay } from "./report/tables.ts";
import type { BenchReport } from "./report/types.ts";
import { warningsOf } from "./report/warnings.ts";
import type { BenchOptions, BenchSetup } from "./setup.ts";

/** The parts of a report that only the caller knows. */
export interface ReportParts extends Partial<Pick<BenchReport, "machine" | "skipped" | "sustained" | "capacity">> {
  readonly input: Pick<BenchInput, "notes" | "tables" | "loads" | "assumptions" | "doubts">;
  readonly lastNotes?: readonly string[];
}

export class RunResults {
  readonly finished: FinishedBenchRun[] = [];
  readonly notes: string[];
  readonly #setup: BenchSetup;
  readonly #kinds: RunKinds;
  readonly #signal: AbortSignal;
  readonly #out: string | undefined;
  readonly #warnings = new Map<string, Doubt>();
  /** A run that was interrupted, or whose scheduler failed, is reported, but would distort a comparison. */
  readonly #broken = new Set<FinishedBenchRun>();

  constructor(setup: BenchSetup, kinds: RunKinds, signal: AbortSignal) {
    this.notes = [...setup.notes];
    this.#setup = setup;
    this.#kinds = kinds;
    this.#signal = signal;
    this.#out = setup.options.out === undefined ? undefined : resolve(setup.options.out);
  }

  /** Begins the files of `--out`. @returns the lock on their directory */
  async open(onStatus: (text: string) => void): Promise<AsyncDisposable | null> {
    if (this.#out === undefined) return null;
    await using onError = new AsyncDisposableStack();
    onError.use(await lockDirectory(this.#out, this.#signal, (what) => onStatus(`waiting for ${what}`)));
    await beginDirectory(this.#out, this.#kinds);
    return onError.move();
  }

  async add(run: FinishedBenchRun, recording: BenchRecording, label: string): Promise<void> {
    this.finished.push(run);
    if (this.#signal.aborted || recording.problems.length + run.result.audit.violations.length > 0) {
      this.#broken.add(run);
    }
    this.notes.push(...recording.notes ?? []);
    for (const warning of [...recording.warnings ?? [], ...run.warnings]) this.#warn(label, warning);
    await this.#save(async (out) => {
      await appendRun(out, run, recording.log, this.#kinds);
      const text = await writeHistogram(out, run);
      if (text !== null) this.#warn(label, { code: "record-incomplete", text });
      for (const [name, text] of recording.logs ?? []) {
        await writeFiles(out, { [`logs/run-${run.result.run}-${name}.log`]: text });
      }
    });
  }

  #warn(label: string, { code, text }: Doubt): void {
    this.#warnings.set(`${label}: ${text}`, { code, text: `${label}: ${text}` });
  }

  async #save(write: (out: string) => Promise<void>): Promise<void> {
    const out = this.#out;
    if (out !== undefined) await (this.#setup.saver?.save(() => write(out)) ?? write(out));
  }

  /** The names of the workloads that have a complete run. */
  get #comparable(): Set<string> {
    return new Set(this.finished.filter((run) => !this.#broken.has(run)).map(({ result }) => result.workload));
  }

  /** The runs that the figures are of. */
  get shown(): FinishedBenchRun[] {
    const comparable = this.#comparable;
    return this.finished.filter((run) => !this.#broken.has(run) || !comparable.has(run.result.workload));
  }

  report(
    { input, machine = null, skipped = [], sustained = [], capacity = [], lastNotes = [] }: ReportParts,
  ): BenchReport {
    const { options: { out: _out, ...flags }, contenders, versionSettings } = this.#setup;
    const { tables = [], loads = [], assumptions = [] } = input;
    const { shown } = this;
    const comparable = this.#comparable;
    const runs = this.finished.map(({ result }) => result);
    const { summaries, comparisons } = summarize(shown, contenders.map(({ name }) => name));
    const clock = flags.virtual ? "virtual" : "live";
    const schedulers = publishedContenders(contenders);
    const leftOut = runs.length - shown.length;
    const notes = [
      ...input.notes,
      ...this.notes,
      leftOut > 0 && `The figures leave out ${leftOut} of ${runs.length} runs, which failed or were interrupted.`,
      ...summaries.filter(({ workload }) => !comparable.has(workload)).map(({ workload }) =>
        `${workload}: no run was complete, so its figures are of failed or interrupted runs, and are not compared.`
      ),
      ...auditNotes(shown.map(({ result }) => result), contenders),
      ...jobNotes(summaries, contenders.filter(hasQueue)),
      (flags.repeat ?? 1) > 1 && isPlainReplay({ clock, tables, options: flags }) &&
      "Every run replays the same jobs, and a seed changes only the choice among equal nodes. The intervals say nothing about other workloads.",
      ...lastNotes,
    ];
    const interrupted = this.#signal.aborted;
    const warnings = [...warningsOf({ machine, options: flags, runs, schedulers, tables }), ...this.#warnings.values()];
    const doubts = reportedDoubts([...warnings, ...input.doubts ?? []], flags.accept);
    return {
      green: !interrupted && runs.every(({ problems }) => problems.length === 0) &&
        sustained.every(({ rate }) => rate !== null) && !doubts.some(isOpen),
      doubts,
      interrupted,
      clock,
      version: ownVersion(),
      kubernetesVersion: versionSettings.kubernetesVersion,
      machine,
      options: publishedOptions(flags, schedulers),
      schedulers,
      skipped,
      notes: [...new Set(notes.filter((note) => note !== false))],
      warnings: warnings.map(({ text }) => text),
      loads,
      tables,
      summaries,
      comparisons: comparisons.filter(({ workload }) => comparable.has(workload)),
      runs,
      sustained,
      dataItems: shown.flatMap(({ dataItems }) => dataItems),
      assumptions,
      capacity,
    };
  }

  /** Writes the remaining files of `--out`. @param render is called only if there is such a directory */
  async finish(report: BenchReport, render: () => ReportPage): Promise<void> {
    await this.#save((out) => finishDirectory(out, report, render()));
  }
}

/** Returns the flags in their usual spelling, without the values that may be secrets. */
function publishedOptions(
  flags: BenchOptions,
  schedulers: ReturnType<typeof publishedContenders>,
): BenchReport["options"] {
  return {
    ...flags,
    ...flags.policy && { policy: flags.policy.map((word) => parsePolicy(word).name) },
    ...flags.set && { set: flags.set.map(redactedAssignments) },
    ...flags.setString && { setString: flags.setString.map(redactedAssignments) },
    ...flags.schedulerName?.length === 1 && { schedulerName: flags.schedulerName[0] },
    ...flags.rate === Infinity && { rate: "max" },
    ...flags.schedulerCommand && { schedulerCommand: schedulers.flatMap(({ command }) => command ?? []) },
  };
}
