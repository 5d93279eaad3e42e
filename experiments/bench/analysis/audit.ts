/**
 * Judges a run, live or virtual, from its log alone. It shares no code with `JobClock`, by which the runs decide when
 * pods end, so that a fault of a run shows as well as one of a scheduler.
 */
import { createHash } from "node:crypto";
import type { JobLog } from "../job_log.ts";
import type { JobProgress } from "../job_table.ts";
import * as limits from "../limits.ts";
import type { BenchRecording, PodLog } from "../pod_log.ts";
import type { RunAudit, WorkAccount } from "../report/job_types.ts";
import { bindingsToUnknownNodes, forbiddenBindings } from "./forbidden_nodes.ts";
import { overfullNodes } from "./overfull_nodes.ts";

/** A running time is a difference of two times, and so may fall short of its duration by a rounding error. */
const toleranceMs = 0.01;
const shownViolations = 3;

export function auditRun(
  { log, jobs, mayBeOverfull, isExternal }: BenchRecording,
): { audit: RunAudit; progress: JobProgress | null } {
  const overfull = !mayBeOverfull && log.hasFixedSizes ? overfullNodes(log).slice(0, shownViolations) : [];
  // The built-in scheduler skips a filter only if the user's configuration says so.
  const forbidden = isExternal && log.hasFixedSizes ? forbiddenBindings(log).slice(0, shownViolations) : [];
  if (jobs === undefined) {
    const unknown = isExternal ? bindingsToUnknownNodes(log).slice(0, shownViolations) : [];
    return {
      audit: { violations: [...overfull, ...unknown, ...forbidden], work: null, splitGangs: [], finishedDigest: null },
      progress: null,
    };
  }
  const ledger = new WorkLedger(log, jobs);
  log.replay((row, isBinding) => {
    if (row < jobs.firstRow) return;
    if (isBinding) ledger.bind(row);
    else ledger.end(row);
  });
  const audit = ledger.close();
  return {
    audit: { ...audit, violations: [...overfull, ...forbidden, ...audit.violations] },
    progress: ledger.progress,
  };
}

interface Gang {
  /** The number of pods that must have a node or have finished. */
  readonly minimum: number;
  readonly onNodes: Set<number>;
  finished: number;
}

function isWhole(gang: Gang | undefined): boolean {
  return gang === undefined || gang.onNodes.size + gang.finished >= gang.minimum;
}

function emptyAccount(): Record<keyof WorkAccount, number> {
  return { submitted: 0, finished: 0, destroyed: 0, remaining: 0, wasted: 0 };
}

/** Books each moment that a pod spent on a node as finished, destroyed, remaining or wasted. */
class WorkLedger {
  readonly progress: JobProgress;
  readonly #log: PodLog;
  readonly #jobs: JobLog;
  readonly #work = { cpu: emptyAccount(), gpu: emptyAccount() };
  readonly #gangs = new Map<number, Gang>();
  readonly #splitGangs = new Set<number>();
  readonly #violations: string[] = [];
  /** For each row, the time up to which its stay on a node is booked. */
  readonly #bookedMs: Float64Array;

  constructor(log: PodLog, jobs: JobLog) {
    this.#log = log;
    this.#jobs = jobs;
    this.#bookedMs = new Float64Array(log.boundMs);
    this.progress = { startedMs: new Float64Array(jobs.count).fill(NaN), workedMs: new Float64Array(log.count) };
    for (const [job, minimum] of jobs.minimums) this.#gangs.set(job, { minimum, onNodes: new Set(), finished: 0 });
  }

  bind(row: number): void {
    const job = this.#jobs.jobOf(row);
    const gang = this.#gangs.get(job);
    const atMs = this.#log.boundMs[row] ?? NaN;
    const node = this.#log.nodes[row] ?? "";
    if (!this.#log.nodeObjects.has(node) && !this.#log.templates[row]?.spec?.nodeName) {
      this.#violation(row, `was bound to ${node}, which is no node of the workload`);
    }
    const wasWhole = gang !== undefined && isWhole(gang);
    gang?.onNodes.add(row);
    if (wasWhole || !isWhole(gang)) return;
    this.progress.startedMs[job] = atMs;
    for (const each of gang?.onNodes ?? []) this.#waste(each, atMs);
  }

  end(row: number): void {
    const gang = this.#gangs.get(this.#jobs.jobOf(row));
    const atMs = this.#log.endedMs[row] ?? NaN;
    const wasWhole = isWhole(gang);
    gang?.onNodes.delete(row);
    if (!wasWhole) {
      this.#waste(row, atMs);
      if (!this.#log.preempted.has(row)) this.#violation(row, "finished although its gang was not whole");
    } else if (this.#log.preempted.has(row)) {
      for (const each of [row, ...isWhole(gang) ? [] : gang?.onNodes ?? []]) this.#destroy(each, atMs);
    } else {
      if (gang !== undefined) gang.finished++;
      const workedMs = this.#keep(row, atMs);
      this.#book("finished", row, workedMs);
      if (workedMs < this.#jobs.durationMsOf(row) - toleranceMs - atMs * Number.EPSILON) {
        this.#violation(row, "finished before it had run for its duration");
      }
    }
  }

  close(): RunAudit {
    const log = this.#log;
    const jobs = this.#jobs;
    const finishedPods = new Uint32Array(jobs.count);
    const comebacks = new Set(jobs.replaced.values());
    for (let row = jobs.firstRow; row < log.count; row++) {
      const job = jobs.jobOf(row);
      const hasNode = log.nodes[row] !== "";
      const durationMs = jobs.durationMsOf(row);
      if (!jobs.replaced.has(row)) this.#book("submitted", row, durationMs);
      if (Number.isNaN(log.endedMs[row])) {
        this.#book("remaining", row, durationMs);
        if (hasNode) this.#closeRunning(row, job);
      } else if (hasNode && !log.preempted.has(row)) finishedPods[job] = (finishedPods[job] ?? 0) + 1;
      else if (!comebacks.has(row) && !jobs.isInterrupted) this.#violation(row, "was removed, and not submitted again");
    }
    for (const [name, { submitted, finished, destroyed, remaining }] of Object.entries(this.#work)) {
      const accounted = finished + destroyed + remaining;
      if (jobs.isInterrupted || Math.abs(submitted - accounted) <= 1e-3 + 1e-6 * submitted) continue;
      this.#violations.push(
        `${submitted.toFixed(1)} ${name.toUpperCase()} seconds were submitted, but ${
          accounted.toFixed(1)
        } are finished, destroyed or remaining`,
      );
    }
    return {
      violations: this.#violations,
      work: jobs.hasEnds ? this.#work : null,
      splitGangs: Array.from(this.#splitGangs, (job) => jobs.names[job] ?? ""),
      finishedDigest: createHash("sha256").update(new Uint8Array(finishedPods.buffer)).digest("hex").slice(0, 16),
    };
  }

  #closeRunning(row: number, job: number): void {
    if (isWhole(this.#gangs.get(job))) return void this.#keep(row, this.#log.endMs);
    this.#waste(row, this.#log.endMs);
    this.#splitGangs.add(job);
  }

  /** A live pod ends a moment after its time is up, and that moment is no work. */
  #keep(row: number, untilMs: number): number {
    return this.progress.workedMs[row] = Math.min(this.#take(row, untilMs), this.#jobs.durationMsOf(row));
  }

  #destroy(row: number, untilMs: number): void {
    const ms = this.#take(row, untilMs);
    this.#book("destroyed", row, ms);
    // Destroyed work has to be done again.
    this.#book("submitted", row, ms);
  }

  #waste(row: number, untilMs: number): void {
    const ms = this.#take(row, untilMs);
    this.#book("wasted", row, ms);
    if (ms > limits.splitGangMs) this.#splitGangs.add(this.#jobs.jobOf(row));
  }

  #take(row: number, untilMs: number): number {
    const ms = untilMs - (this.#bookedMs[row] ?? NaN);
    this.#bookedMs[row] = untilMs;
    return ms;
  }

  #book(item: keyof WorkAccount, row: number, ms: number): void {
    if (ms === Infinity) return;
    this.#work.cpu[item] += ms * this.#jobs.cpuOfPod(row) / 1e6;
    this.#work.gpu[item] += ms * this.#jobs.gpuMilliOfPod(row) / 1e6;
  }

  #violation(row: number, what: string): void {
    if (this.#violations.length >= shownViolations) return;
    const job = this.#jobs.names[this.#jobs.jobOf(row)];
    this.#violations.push(`the pod ${this.#log.names[row]} of the job ${job} ${what}`);
  }
}
