/** Holds jobs back from the scheduler, and lets a queue policy decide when each of them starts. */
import { must } from "../../../base/assert.ts";
import type { Mutable } from "../../../base/objects.ts";
import type { InstantScheduler } from "../../../scheduler/core/instant_scheduler.ts";
import type { NodeInfo, PodInfo } from "../../../scheduler/core/node_info.ts";
import { noReasons, type Plugin } from "../../../scheduler/core/plugin.ts";
import { resourcesOf } from "../../../scheduler/extension/context.ts";
import type { JobQueue, QueuedJob, QueuePolicy } from "../../../scheduler/extension/queue_policy.ts";
import type { SchedulerResources } from "../../../scheduler/extension/user_plugin.ts";
import { Job, type JobMember } from "./job.ts";
import { OrderedSet, sortKey } from "./ordered_set.ts";
import type { Expected, Period, Room } from "./room.ts";
import { WaitingJobs } from "./waiting_jobs.ts";

/** The run that a queue is part of. */
export interface QueueHost {
  /** Returns an object that stands for the GPU of which a placed pod has a share. */
  deviceOf(uid: string): object | undefined;
  /** The job will never start, and has left the queue so that it blocks no other. */
  refused(pods: readonly PodInfo[], reason: string): void;
  /** The job is not too large, but no way was found to place it even on the empty cluster. It has left the queue. */
  unplaceable(pod: PodInfo): void;
  held(pod: PodInfo, untilMs: number): void;
}

const tooLargeReason = "the job needs more than the empty cluster can give it";
const heldReason = ["node(s) were held for another job"];

/** Returns the filter that keeps the scheduler off held room. @param queue returns null until the first job arrives */
export function heldRoomPlugin(queue: () => BatchQueue | null): Plugin {
  const prepare = (pod: PodInfo) => {
    const held = new Set(queue()?.nodesHeldAgainst(pod));
    const check = (node: NodeInfo) => held.has(node) ? heldReason : noReasons;
    return held.size === 0 ? null : Object.assign(check, { onlyOn: held });
  };
  return { name: "HeldRoom", filter: { prepare, sameWords: true } };
}

export class BatchQueue {
  readonly #policy: Required<QueuePolicy>;
  readonly #scheduler: InstantScheduler;
  readonly #room: Room;
  readonly #host: QueueHost;
  readonly #waiting = new WaitingJobs();
  /** The running jobs, by the end of their estimates. */
  readonly #running = new OrderedSet<Job>();
  readonly #jobOfPod = new Map<string, Job>();
  readonly #allocated = new Map<string, Mutable<SchedulerResources>>();
  /** The pods of each gang that is not complete yet. */
  readonly #gathering = new Map<string, JobMember[]>();
  /** The pods beyond the minimum of each gang that waits. They enter the queue one by one when it has started. */
  readonly #extras = new Map<string, JobMember[]>();
  readonly #startedGangs = new Set<string>();
  /** The extras of the gangs that have started in the present call. */
  readonly #released: JobMember[][] = [];
  /** The holds of the present call, with their times. */
  readonly #held = new Map<Job, number>();
  /** The jobs that the scheduler has rejected in the present call, although the nodes' sums had room for them. */
  readonly #rejected = new Set<Job>();
  /** The jobs that the scheduler's filters rejected on the empty cluster. They leave the queue, or they would block it. */
  readonly #impossible: Job[] = [];
  /** The job that the scheduler is placing. */
  #starting: { readonly members: ReadonlyMap<string, JobMember>; readonly period: Period } | null = null;
  #arrivals = 0;
  #isChanged = false;

  constructor(policy: Required<QueuePolicy>, scheduler: InstantScheduler, room: Room, host: QueueHost) {
    this.#policy = policy;
    this.#scheduler = scheduler;
    this.#room = room;
    this.#host = host;
  }

  /** A gang enters the queue when it has its minimum of pods. */
  add(pod: Omit<JobMember, "part">, nowMs: number): void {
    const { info } = pod;
    const profile = this.#scheduler.profileOf(info);
    if (profile === undefined) {
      return this.#host.refused([info], `no scheduler is named ${info.pod.spec?.schedulerName}`);
    }
    const member = { ...pod, part: this.#room.partOf(info, profile) };
    if (info.group === null || this.#startedGangs.has(info.group)) return this.#enqueue([member], nowMs);
    const extras = this.#extras.get(info.group);
    if (extras !== undefined) return void extras.push(member);
    const members = this.#gathering.getOrInsert(info.group, []);
    members.push(member);
    if (members.length < (this.#scheduler.view.snapshot.listers.quorumOf(info.group) ?? 0)) return;
    this.#gathering.delete(info.group);
    this.#extras.set(info.group, []);
    this.#enqueue(members, nowMs);
  }

  #enqueue(members: readonly JobMember[], nowMs: number): void {
    const { info } = must(members[0], "a job has a pod");
    const job = new Job(members, nowMs, this.#arrivals++);
    const pods = members.map(({ info }) => info);
    if (!this.#room.mayEverFit(job.parts)) {
      const taint = this.#room.blockingTaint(
        pods,
        (pod) => must(this.#scheduler.profileOf(pod), "add() has checked it"),
      );
      return this.#host.refused(
        pods,
        taint ? `the job needs nodes whose taint ${taint} it does not tolerate` : tooLargeReason,
      );
    }
    const reason = this.#scheduler.gateTogether(pods);
    if (reason !== null) return this.#host.refused(pods, reason);
    if (!this.#room.packsWhenEmpty(job.parts)) {
      this.#host.refused(pods, "no way was found to place the job's unequal pods, even on the empty cluster");
      return this.#host.unplaceable(info);
    }
    this.#waiting.add(job, this.#policy.jobOrder(job));
    this.#isChanged = true;
  }

  /** Frees the room of a pod that has ended. */
  end({ uid, request }: PodInfo): void {
    const job = this.#jobOfPod.get(uid);
    if (job === undefined) return;
    this.#jobOfPod.delete(uid);
    this.#room.apply(must(job.occupied.get(uid), "a running pod occupies a node"));
    job.occupied.delete(uid);
    this.#account(job.user, resourcesOf([request]), -1);
    if (job.occupied.size === 0) this.#running.delete(runningKey(job));
    this.#isChanged = true;
  }

  /** Calls the policy if anything has changed since its last call. */
  admit(nowMs: number): void {
    while (this.#isChanged && this.#waiting.size > 0) {
      this.#isChanged = false;
      let isOver = false;
      const waitingJob = (job: QueuedJob): Job => {
        if (isOver) throw new Error("the queue is used after admit has returned");
        if (job instanceof Job && this.#waiting.has(job)) return job;
        throw new Error(`${job?.name ?? job} is not a waiting job of the queue`);
      };
      const queue: JobQueue = {
        nowMs,
        capacity: this.#room.capacity,
        waiting: (user) => Iterator.from(this.#waiting.inOrder(user)),
        fitting: () => this.#waiting.fitting(this.#room, nowMs).filter((job) => !this.#held.has(job)),
        running: () => Iterator.from(this.#running),
        waitingUsers: () => this.#waiting.users(),
        allocatedTo: (user) => ({ cpu: 0, memory: 0, ...this.#allocated.get(user) }),
        start: (job) => this.#start(waitingJob(job), nowMs),
        hold: (job) => this.#hold(waitingJob(job), nowMs),
      };
      this.#policy.admit(queue);
      isOver = true;
      this.#held.clear();
      this.#rejected.clear();
      this.#room.releaseHolds();
      for (const job of this.#impossible.splice(0)) if (this.#waiting.has(job)) this.#drop(job);
      for (const member of this.#released.splice(0).flat()) this.#enqueue([member], nowMs);
    }
  }

  #drop(job: Job): void {
    this.#waiting.delete(job);
    this.#host.unplaceable(must(job.members[0], "a job has a pod").info);
    this.#isChanged = true;
  }

  nodesHeldAgainst({ uid }: PodInfo): NodeInfo[] {
    const member = this.#starting?.members.get(uid);
    if (this.#starting === null || member === undefined) return [];
    return this.#room.nodesHeldAgainst(member.part.amounts, this.#starting.period);
  }

  #start(job: Job, nowMs: number): boolean {
    if (this.#held.has(job)) throw new Error(`${job.name} has room held for it, so it cannot start in the same call`);
    const period = { fromMs: nowMs, untilMs: nowMs + job.estimateMs };
    if (!job.parts.every((part) => this.#room.fits(part, period))) return false;
    const members = new Map(job.members.map((member) => [member.info.uid, member]));
    const take = ({ uid }: PodInfo, node: NodeInfo) => {
      const { amounts } = must(members.get(uid), "the scheduler places the job's pods").part;
      job.occupied.set(uid, this.#room.take(node.index, amounts, period, this.#host.deviceOf(uid)));
    };
    this.#starting = { members, period };
    const isBound = this.#scheduler.bindTogether(job.inOrderOfPlacement(), nowMs, take);
    this.#starting = null;
    if (!isBound) {
      for (const change of job.occupied.values()) this.#room.apply(change, period);
      job.occupied.clear();
      this.#rejected.add(job);
      if (this.#running.size === 0 && !this.#room.hasHolds) this.#impossible.push(job);
      return false;
    }
    job.startedMs = nowMs;
    const group = job.members[0]?.info.group ?? null;
    if (group !== null) {
      this.#startedGangs.add(group);
      this.#released.push(this.#extras.get(group) ?? []);
      this.#extras.delete(group);
    }
    this.#waiting.delete(job);
    this.#running.set(runningKey(job), job);
    for (const uid of members.keys()) this.#jobOfPod.set(uid, job);
    this.#account(job.user, job.requests, 1);
    this.#moveHold();
    return true;
  }

  /**
   * Chooses the nodes of a hold again, since the job that has just started may free its own in time. The hold's time
   * stays the same only if it is the only hold and its pods are equal, so other holds keep their nodes.
   */
  #moveHold(): void {
    if (this.#held.size !== 1) return;
    for (const [{ parts, members, estimateMs }, atMs] of this.#held) {
      if (parts.length !== 1 || members.length === 1) return;
      this.#room.releaseHolds();
      this.#room.hold(parts, atMs, estimateMs, this.#expectedEnds());
    }
  }

  #hold(job: Job, nowMs: number): number {
    return this.#held.getOrInsertComputed(job, () => {
      // The sums would promise a rejected job the present time, but nothing changes for it before the next end.
      const [next] = this.#rejected.has(job) ? this.#running : [];
      const fromMs = next === undefined ? nowMs : Math.max(nowMs, expectedEndMs(next));
      const atMs = this.#room.hold(job.parts, fromMs, job.estimateMs, this.#expectedEnds());
      this.#host.held(must(job.members[0], "a job has a pod").info, atMs);
      return atMs;
    });
  }

  *#expectedEnds(): Generator<Expected> {
    for (const job of this.#running) yield { atMs: expectedEndMs(job), changes: job.occupied.values() };
  }

  #account(user: string, requests: SchedulerResources, sign: 1 | -1): void {
    const sums = this.#allocated.getOrInsertComputed(user, () => ({ cpu: 0, memory: 0 }));
    for (const name in requests) sums[name] = (sums[name] ?? 0) + sign * (requests[name] ?? 0);
  }
}

function expectedEndMs({ startedMs, estimateMs }: Job): number {
  return (startedMs ?? 0) + estimateMs;
}

function runningKey(job: Job): string {
  return sortKey(expectedEndMs(job), job.sequence);
}
