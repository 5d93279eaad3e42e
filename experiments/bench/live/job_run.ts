/** Submits jobs to any Kubernetes API that has a scheduler, lets their pods run and succeed, and records them. */
import type { Pod } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { podCondition } from "../../../api/pods.ts";
import { pods } from "../../../api/resources.ts";
import { must } from "../../../base/assert.ts";
import { createInformer, keyOf } from "../../../client/mod.ts";
import { inParallel, Semaphore } from "../../../platform/async/mod.ts";
import type { Timer } from "../../../platform/mod.ts";
import { tieBreakAnnotation } from "../../../scheduler/core/placement.ts";
import { runOpenLoop } from "../../engine/measurement/open_loop.ts";
import { tieBreakKey } from "../../model/placement/arrival_orders.ts";
import type { Doubt } from "../../report/doubts.ts";
import { JobClock } from "../job_clock.ts";
import { JobLog } from "../job_log.ts";
import { jobLabel, taskLabel } from "../job_submission.ts";
import * as limits from "../limits.ts";
import type { PodLog } from "../pod_log.ts";
import { CapacityTracker } from "./capacity_tracker.ts";
import type { JobPlan, PlannedJob } from "./job_plan.ts";
import { hasTerminated, SimulatedNodes } from "./simulated_nodes.ts";
import type { SubmittedJob, Submitter } from "./submitter.ts";
import type { LiveRecording, LiveTarget } from "./workload_run.ts";

export interface JobTarget extends LiveTarget {
  readonly submitter: Submitter;
  /** The jobs that are recorded but not submitted, because they would block a queue or hold nodes for ever. */
  readonly tooLarge?: ReadonlySet<number>;
  /** How long nothing may happen before waiting jobs are given up. By default that depends on their pods' conditions. */
  readonly stallMs?: number | undefined;
}

export interface JobRecording extends LiveRecording {
  readonly jobs: JobLog;
  readonly notes: readonly string[];
  /** These say how the scheduler's jobs differed from the workload's. */
  readonly warnings: readonly Doubt[];
  readonly sawAdmission: boolean;
}

interface ActiveJob {
  readonly planned: PlannedJob;
  /** The pods that have not finished, by their indexes in the list. */
  readonly unfinished: Map<number, Pod>;
  readonly waiting: Set<Member>;
  readonly onNodes: Set<Member>;
  /** A controller's pods that stand for none of the workload's, such as a finished one that it has restarted. */
  readonly surplus: Map<string, Readonly<Pod>>;
  submitted?: SubmittedJob & { readonly minimum: number };
  hasPods?: boolean;
  admittedMs?: number | undefined;
  /** Resolves when the pods that the run has withdrawn are gone. */
  withdrawn?: Promise<unknown>;
}

/** A pod of the workload that waits or runs. */
interface Member {
  readonly job: ActiveJob;
  readonly index: number;
  readonly row: number;
  readonly template: Pod;
  /** The object in the cluster. A controller's pods are interchangeable, so one of them becomes this when it is bound. */
  pod?: Readonly<Pod>;
  created?: Promise<void>;
}

const pollMs = 20;

export class JobRun {
  readonly #target: JobTarget;
  readonly #plan: JobPlan;
  readonly #log: PodLog;
  readonly #jobs: JobLog;
  readonly #clock: JobClock;
  readonly #nodes: SimulatedNodes;
  /** It also sees the pods that a scheduler creates for itself, which the log does not have. */
  readonly #capacityTracker = new CapacityTracker();
  readonly #rows: Map<string, number>;
  readonly #jobOfIndex: ActiveJob[] = [];
  readonly #jobsByName = new Map<string, ActiveJob>();
  readonly #membersByRow = new Map<number, Member>();
  readonly #membersByKey = new Map<string, Member>();
  readonly #firstSeenMs = new Map<string, number>();
  readonly #endings = new Map<Member, { readonly atMs: number; readonly timer: Timer }>();
  readonly #inFlight = new Semaphore(limits.maxInFlight);
  readonly #backgroundTasks = new Set<Promise<void>>();
  readonly #shutdown = new AbortController();
  readonly #signal: AbortSignal;
  readonly #notes: string[] = [];
  #originMs = NaN;
  #lastChangeMs = 0;
  #lastBindingMs = 0;
  #waitingCount = 0;
  #boundCount = 0;
  #sawAdmission = false;
  readonly #resubmitted = new Set<ActiveJob>();

  /** @param setUp the recording of the nodes and of the pods that were there first, which the run continues */
  constructor(target: JobTarget, plan: JobPlan, setUp: Pick<LiveRecording, "log" | "rows">) {
    this.#target = target;
    this.#plan = plan;
    this.#log = setUp.log;
    this.#rows = new Map(setUp.rows);
    this.#jobs = new JobLog(this.#log.count);
    this.#clock = new JobClock(this.#log, this.#jobs);
    this.#nodes = new SimulatedNodes(target.client, target.platform.clock);
    this.#signal = AbortSignal.any([this.#shutdown.signal, ...target.signal ? [target.signal] : []]);
    for (const node of this.#log.nodeObjects.values()) this.#capacityTracker.setNode(node);
    for (const planned of plan.jobs) {
      const job: ActiveJob = {
        planned,
        unfinished: new Map(planned.pods),
        waiting: new Set(),
        onNodes: new Set(),
        surplus: new Map(),
      };
      for (const index of planned.pods.keys()) this.#jobOfIndex[index] = job;
    }
  }

  async perform(): Promise<JobRecording> {
    const { platform, signal, concurrency, onMeasuring } = this.#target;
    const { count, arrivalAt } = this.#plan.list;
    using watches = new DisposableStack();
    await this.#watch(watches);
    onMeasuring?.(true);
    const startMs = this.#lastChangeMs = this.#log.endMs;
    this.#originMs = platform.clock.monotonic() - startMs;
    try {
      if (arrivalAt === undefined) await inParallel(count, concurrency, (i) => this.#arrive(i, this.#nowMs));
      else {
        const arrivals = { count, dueAt: arrivalAt, signal: this.#signal };
        await runOpenLoop(arrivals, (i) => this.#arrive(i, startMs + arrivalAt(i)), platform);
      }
      while (!this.#isOver()) await platform.timers.sleep(pollMs, this.#signal);
      this.#recordLastEnds();
    } catch (error) {
      if (!signal?.aborted) throw this.#shutdown.signal.reason ?? error;
      this.#jobs.isInterrupted = true;
      this.#lastChangeMs = this.#nowMs;
    } finally {
      watches.dispose();
      this.#shutdown.abort();
      for (const { timer } of this.#endings.values()) timer.cancel();
      await Promise.all(this.#backgroundTasks);
      onMeasuring?.(false);
    }
    this.#explainWaiting();
    // The time that the run spent waiting in vain is its own, and not the scheduler's.
    this.#log.finish(this.#lastChangeMs);
    const { violations } = this.#capacityTracker;
    return {
      log: this.#log,
      jobs: this.#jobs,
      originMs: this.#originMs,
      rows: this.#rows,
      violations,
      notes: this.#notes,
      warnings: this.#resubmitted.size === 0 ? [] : [{
        code: "gang-resubmitted",
        text:
          `Gangs whose last pods were submitted again after the others had finished, and lost their place in the queue: ${this.#resubmitted.size}.`,
      }],
      sawAdmission: this.#sawAdmission,
    };
  }

  get #nowMs(): number {
    return this.#target.platform.clock.monotonic() - this.#originMs;
  }

  async #watch(watches: DisposableStack): Promise<void> {
    const { client, platform, submitter: { admission } } = this.#target;
    const podInformer = watches.adopt(
      createInformer<Pod>(client, pods, { gatherMs: 0 }, platform),
      (each) => each.stop(),
    );
    podInformer.subscribe({
      added: (pod) => this.#onPod(pod),
      updated: (_old, pod) => this.#onPod(pod),
      deleted: (pod) => {
        this.#capacityTracker.deleted(pod);
        this.#nodes.forget(pod);
        this.#onStopped(pod);
      },
    });
    podInformer.start();
    await podInformer.synced;
    if (admission === undefined) return;
    const informer = watches.adopt(
      createInformer(client, admission.resource, { gatherMs: 0 }, platform),
      (each) => each.stop(),
    );
    const onObject = (object: KubeObject) => {
      const job = this.#jobOf(object);
      if (job !== undefined) job.admittedMs = admission.isAdmitted(object) ? job.admittedMs ?? this.#nowMs : undefined;
      this.#sawAdmission ||= job?.admittedMs !== undefined;
    };
    informer.subscribe({ added: onObject, updated: (_old, object) => onObject(object) });
    informer.start();
    await informer.synced;
  }

  #jobOf({ metadata }: KubeObject): ActiveJob | undefined {
    const names = [metadata?.labels?.[jobLabel], metadata?.ownerReferences?.[0]?.name];
    return names.map((name) => this.#jobsByName.get(name ?? "")).find((job) => job !== undefined);
  }

  async #arrive(index: number, atMs: number): Promise<void> {
    this.#signal.throwIfAborted();
    const { nameAt, lifetimeAt, rowAt } = this.#plan.list;
    const job = must(this.#jobOfIndex[index], "each pod has a job");
    const { group, minimum, pods } = job.planned;
    const template = must(pods.get(index), "a job has its pods");
    const name = nameAt?.(index) ?? template.metadata?.name ?? `pod-${index + 1}`;
    const row = this.#log.arrive(name, template, atMs, true);
    this.#log.lateMs[row] = this.#nowMs - atMs;
    const facts = { name, group, priority: template.spec?.priority ?? 0, pod: template };
    this.#jobs.addPod(facts, rowAt?.(index), { durationMs: lifetimeAt?.(index) ?? Infinity, minimum });
    this.#clock.arrived();
    this.#lastChangeMs = this.#nowMs;
    if (this.#target.tooLarge?.has(this.#jobs.jobOf(row))) {
      this.#jobs.tooLarge.add(this.#jobs.jobOf(row));
      return this.#log.explain(row, "the job needs more than the empty cluster can give it, so it was not submitted");
    }
    const member: Member = { job, index, row, template };
    this.#enqueue(member);
    await (member.created ?? job.submitted?.created);
  }

  #enqueue(member: Member): void {
    const { job, row } = member;
    this.#membersByRow.set(row, member);
    job.waiting.add(member);
    this.#waitingCount++;
    if (!this.#target.submitter.hasController) {
      if (!this.#submitIfNeeded(job, row)) this.#createPod(member);
    } else if (job.submitted === undefined && job.waiting.size === job.unfinished.size) {
      this.#submit(job, job.planned.minimum);
    }
  }

  /** A scheduler would wait for a gang's finished pods, so the rest becomes a smaller gang. @returns whether it submitted */
  #submitIfNeeded(job: ActiveJob, row: number): boolean {
    const minimum = this.#clock.neededFor(row);
    if (job.submitted?.minimum === minimum || job.onNodes.size > 0 || job.waiting.size === 0) return false;
    if (job.waiting.values().some(({ pod }) => pod)) this.#resubmitted.add(job);
    for (const member of job.waiting) this.#withdraw(member);
    this.#runInBackground(job.submitted?.remove?.());
    this.#submit(job, minimum);
    for (const member of job.waiting) this.#createPod(member);
    return true;
  }

  #submit(job: ActiveJob, minimum: number): void {
    const { submitter } = this.#target;
    const name = job.submitted === undefined ? job.planned.name : `${job.planned.name}-rest-${minimum}`;
    this.#jobsByName.set(name, job);
    job.admittedMs = undefined;
    job.submitted = {
      ...submitter.submit({ name, job: job.planned, pods: [...job.unfinished.values()], minimum }),
      minimum,
    };
    this.#runInBackground(job.submitted.created.then(() => {
      if (submitter.admission === undefined) job.admittedMs = this.#nowMs;
    }));
  }

  #createPod(member: Member): void {
    const { client, factory, seed } = this.#target;
    const { job: { submitted, withdrawn }, row, template } = member;
    const { metadata: given, ...rest } = must(submitted, "a job is submitted before its pods").podFor(template);
    // Each pod gets a new name, since the watch may yet show the deletion of the one that it replaces.
    const { name: _name, ...metadata } = given ?? {};
    const annotations = { ...metadata.annotations, [tieBreakAnnotation]: tieBreakKey(seed, row) };
    const pod = factory.named({ ...rest, metadata: { ...metadata, annotations } });
    this.#assign(member, pod);
    member.created = Promise.all([submitted?.created, withdrawn]).then(async () => {
      await this.#inFlight.run(() => client.create(pods, pod));
      this.#log.stagesMs.create[row] = this.#nowMs - (this.#log.arrivedMs[row] ?? NaN);
    });
    this.#runInBackground(member.created);
  }

  #assign(member: Member, pod: Readonly<Pod>): void {
    member.pod = pod;
    this.#membersByKey.set(keyOf(pod), member);
    this.#rows.set(keyOf(pod), member.row);
  }

  /** Deletes a pod that the run has created. */
  #withdraw({ job, pod, created }: Member): void {
    if (pod === undefined) return;
    this.#membersByKey.delete(keyOf(pod));
    job.withdrawn = Promise.all([job.withdrawn, created?.then(() => this.#target.factory.remove(pods, pod))]);
    this.#runInBackground(job.withdrawn);
  }

  #onPod(pod: Readonly<Pod>): void {
    const { uid = "", deletionTimestamp } = pod.metadata ?? {};
    const isNewlyBound = Boolean(pod.spec?.nodeName) && !this.#capacityTracker.has(pod);
    if (hasTerminated(pod)) this.#capacityTracker.deleted(pod);
    else if (pod.spec?.nodeName) this.#capacityTracker.bound(pod);
    this.#runInBackground(this.#nodes.sync(pod));
    if (hasTerminated(pod) || deletionTimestamp !== undefined) return this.#onStopped(pod);
    const seenMs = this.#firstSeenMs.getOrInsert(uid, this.#nowMs);
    if (pod.spec?.nodeName && !isNewlyBound) return;
    const job = this.#target.submitter.hasController
      ? this.#jobsByName.get(pod.metadata?.labels?.[jobLabel] ?? "")
      : undefined;
    if (job !== undefined) job.hasPods = true;
    const member = this.#membersByKey.get(keyOf(pod)) ??
      job?.waiting.values().find(({ template }) =>
        job.submitted?.taskOf?.(template) === pod.metadata?.labels?.[taskLabel]
      );
    if (!isNewlyBound) {
      const condition = podCondition(pod, "PodScheduled");
      if (member && condition?.status === "False") this.#log.noteCondition(member.row, condition);
    } else if (member !== undefined) this.#onBound(member, pod, seenMs);
    else if (job?.unfinished.size === 0) this.#runInBackground(this.#nodes.succeed(pod));
    else job?.surplus.set(uid, pod);
  }

  #onBound(member: Member, pod: Readonly<Pod>, seenMs: number): void {
    const { job, row } = member;
    if (!job.waiting.delete(member)) return;
    const nowMs = this.#lastChangeMs = this.#lastBindingMs = this.#nowMs;
    this.#waitingCount--;
    job.onNodes.add(member);
    this.#assign(member, pod);
    this.#log.bind(row, pod.spec?.nodeName ?? "", nowMs);
    // The admission comes by another watch, which may show it later than the binding.
    const arrivedMs = this.#log.arrivedMs[row] ?? NaN;
    const admittedMs = Math.max(arrivedMs, job.admittedMs ?? seenMs);
    const createdMs = Math.max(admittedMs, seenMs);
    const { admission, podCreation, binding } = this.#log.stagesMs;
    admission[row] = admittedMs - arrivedMs;
    podCreation[row] = createdMs - admittedMs;
    binding[row] = nowMs - createdMs;
    this.#target.onProgress?.(++this.#boundCount);
    for (const each of this.#membersAt(this.#clock.bound(row))) {
      const durationMs = this.#jobs.durationMsOf(each.row);
      if (durationMs <= limits.maxLiveMs) this.#finishAt(each, nowMs + durationMs);
    }
  }

  #membersAt(rows: readonly number[]): Member[] {
    return rows.flatMap((row) => this.#membersByRow.get(row) ?? []);
  }

  #finishAt(member: Member, atMs: number): void {
    // A timer may fire early.
    const onTimer = () => this.#nowMs < atMs ? this.#finishAt(member, atMs) : this.#finish(member);
    const timer = this.#target.platform.timers.schedule(Math.max(0, atMs - this.#nowMs), onTimer);
    this.#endings.set(member, { atMs, timer });
  }

  #finish(member: Member): void {
    const { job, row, index, pod = {} } = member;
    const { submitter, factory } = this.#target;
    this.#end(member, false);
    this.#clock.finished(row);
    job.unfinished.delete(index);
    const isLast = job.unfinished.size === 0;
    for (const each of isLast ? job.surplus.values() : []) this.#runInBackground(this.#nodes.succeed(each));
    const succeeded = this.#nodes.succeed(pod);
    if (submitter.hasController) return this.#runInBackground(succeeded);
    this.#runInBackground(succeeded.then(async () => {
      await factory.remove(pods, pod);
      if (isLast) await job.submitted?.remove?.();
    }));
    this.#submitIfNeeded(job, row);
  }

  /** The run forgets a pod before it ends it, so one that is still known is a victim, even if it claims success. */
  #onStopped(pod: Readonly<Pod>): void {
    this.#firstSeenMs.delete(pod.metadata?.uid ?? "");
    this.#jobOf(pod)?.surplus.delete(pod.metadata?.uid ?? "");
    const setUpRow = this.#rows.get(keyOf(pod)) ?? Infinity;
    if (setUpRow < this.#jobs.firstRow) this.#log.end(setUpRow, this.#nowMs, true);
    const member = this.#membersByKey.get(keyOf(pod));
    if (member === undefined) return;
    const others = this.#membersAt(this.#clock.preempted(member.row));
    for (const each of others) this.#cancelEnding(each);
    // A controller decides for itself whether the rest of a broken gang keeps its nodes.
    const { hasController } = this.#target.submitter;
    const victims = [member, ...hasController ? [] : others];
    for (const each of victims) {
      if (each !== member) this.#clock.preempted(each.row);
      this.#end(each, true);
      if (!hasController) this.#withdraw(each);
    }
    for (const { job, index, row: oldRow, template } of victims) {
      const row = this.#clock.submitAgain(oldRow, this.#lastChangeMs);
      if (row !== null) this.#enqueue({ job, index, row, template });
    }
  }

  #end(member: Member, isPreempted: boolean): void {
    this.#cancelEnding(member);
    if (member.job.waiting.delete(member)) this.#waitingCount--;
    member.job.onNodes.delete(member);
    this.#membersByRow.delete(member.row);
    this.#membersByKey.delete(keyOf(member.pod ?? {}));
    this.#log.end(member.row, this.#lastChangeMs = this.#nowMs, isPreempted);
  }

  #cancelEnding(member: Member): void {
    this.#endings.get(member)?.timer.cancel();
    this.#endings.delete(member);
  }

  #isOver(): boolean {
    if (this.#waitingCount === 0) {
      return this.#endings.values().every(({ atMs }) => atMs > this.#lastBindingMs + limits.lastEndsMs);
    }
    if (this.#endings.size > 0) return false;
    const quietMs = this.#nowMs - this.#lastChangeMs;
    if (this.#target.stallMs !== undefined) return quietMs > this.#target.stallMs;
    const isSettled = (row: number) => !this.#log.isWaiting(row) || this.#log.reasonOf(row) !== undefined;
    return quietMs > limits.stalledMs || quietMs > limits.unschedulableMs && this.#membersByRow.keys().every(isSettled);
  }

  /** Once every job has started, the scheduler has nothing left to decide, and the ends are known. */
  #recordLastEnds(): void {
    if (this.#endings.size === 0) return;
    for (const [{ row }, { atMs }] of [...this.#endings].sort(([, a], [, b]) => a.atMs - b.atMs)) {
      this.#log.end(row, this.#lastChangeMs = Math.max(this.#lastChangeMs, atMs), false);
    }
    this.#notes.push(
      "Jobs that would run for over a minute after the last start were not waited for. Their ends are their starts plus their durations.",
    );
  }

  #explainWaiting(): void {
    for (const { job, row } of this.#membersByRow.values()) {
      if (!this.#log.isWaiting(row) || this.#log.reasonOf(row) !== undefined) continue;
      if (job.admittedMs === undefined) {
        this.#log.explain(row, "its job was not admitted");
        this.#log.rejected.add(row);
      } else if (this.#target.submitter.hasController && !job.hasPods) {
        this.#log.explain(row, "no controller created its job's pods");
      }
    }
  }

  /** Lets work continue in the background. If it fails, the run fails. */
  #runInBackground(work: Promise<unknown> | undefined): void {
    if (work === undefined) return;
    const task = work.then(() => {}, (error) => this.#shutdown.abort(error)).finally(() =>
      this.#backgroundTasks.delete(task)
    );
    this.#backgroundTasks.add(task);
  }
}
