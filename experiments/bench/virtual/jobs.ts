/** Follows the measured pods of a virtual run as jobs, and passes them to the queue policy if there is one. */
import { must } from "../../../base/assert.ts";
import type { InstantScheduler } from "../../../scheduler/core/instant_scheduler.ts";
import type { PodInfo } from "../../../scheduler/core/node_info.ts";
import type { QueuePolicy } from "../../../scheduler/extension/queue_policy.ts";
import { type BenchWorkload, estimateMsOf, type OperationOf, type PodList } from "../input/workload.ts";
import { JobClock } from "../job_clock.ts";
import { JobLog } from "../job_log.ts";
import type { PodLog } from "../pod_log.ts";
import { BatchQueue } from "../queue/batch_queue.ts";
import { Room } from "../queue/room.ts";
import type { GpuDevices } from "./gpu_devices.ts";

/** Returns the operation that creates the jobs, if it is the last one and nothing else changes the cluster meanwhile. */
export function jobStepOf({ operations }: BenchWorkload): OperationOf<"createPods"> | null {
  const last = operations.at(-1);
  if (last?.opcode !== "createPods" || !last.collectMetrics) return null;
  const isOnlySetUpBefore = operations.slice(0, -1).every((each) =>
    each.opcode === "createPods"
      ? !each.collectMetrics && !each.skipWaitToCompletion && each.pods.lifetimeAt === undefined
      : each.opcode !== "startCollectingMetrics" && each.opcode !== "deletePods"
  );
  return isOnlySetUpBefore ? last : null;
}

/** Returns whether any job has a duration. If none has, the figures of jobs mean nothing. */
export function jobsEnd(workload: BenchWorkload): boolean {
  const { count = 0, lifetimeAt } = jobStepOf(workload)?.pods ?? {};
  for (let i = 0; lifetimeAt !== undefined && i < count; i++) if (lifetimeAt(i) !== Infinity) return true;
  return false;
}

export interface JobsSetup {
  readonly scheduler: InstantScheduler;
  readonly log: PodLog;
  readonly policy: Required<QueuePolicy> | null;
  /** It is null if no pod asks for a share of a GPU. */
  readonly devices: GpuDevices | null;
  readonly rowOf: (pod: PodInfo) => number;
}

export class Jobs {
  readonly log: JobLog;
  readonly clock: JobClock;
  readonly queue: BatchQueue | null;
  readonly #setup: JobsSetup;
  readonly #room: Room;

  /** It is made just before the first job arrives, when the cluster counts as empty. */
  constructor(setup: JobsSetup) {
    const { scheduler, log, policy, rowOf } = setup;
    this.#setup = setup;
    this.#room = new Room(scheduler.view.snapshot, setup.devices !== null);
    this.log = new JobLog(log.count);
    this.clock = new JobClock(log, this.log);
    this.queue = policy && new BatchQueue(policy, scheduler, this.#room, {
      deviceOf: (uid) => setup.devices?.deviceOf(uid),
      refused: (pods, reason) => pods.forEach((pod) => log.explain(rowOf(pod), reason)),
      unplaceable: (pod) => void this.log.unplaceable.add(this.log.jobOf(rowOf(pod))),
      held: (pod, untilMs) => void this.log.heldUntilMs.getOrInsert(this.log.jobOf(rowOf(pod)), untilMs),
    });
  }

  /** Records the pod at `index` of the list, and queues it if there is a queue. */
  arrive(info: PodInfo, list: PodList, index: number, nowMs: number): void {
    const row = list.rowAt?.(index);
    const minimum = info.group === null ? 1 : this.#setup.scheduler.view.snapshot.listers.quorumOf(info.group);
    this.log.addPod(info, row, { durationMs: list.lifetimeAt?.(index) ?? Infinity, minimum });
    this.clock.arrived();
    this.queue?.add({ info, row, estimateMs: estimateMsOf(list, index, row) }, nowMs);
  }

  /** Finds out which of the jobs that still wait at the end could never have started. */
  finish(active: Iterable<PodInfo>, isInterrupted: boolean): void {
    this.log.isInterrupted = isInterrupted;
    const { scheduler, log, rowOf } = this.#setup;
    const left = [...active].filter((pod) => rowOf(pod) >= this.log.firstRow);
    const waiting = left.filter((pod) => log.isWaiting(rowOf(pod)));
    const waitingJobs = Map.groupBy(waiting, (pod) => this.log.jobOf(rowOf(pod)));
    const placed = new Set<number>();
    for (const [row, node] of log.nodes.entries()) {
      if (node !== "" && waitingJobs.has(this.log.jobOf(row))) placed.add(this.log.jobOf(row));
    }
    // Without a queue, the scheduler has tried each waiting job after the last one ended.
    const failedWhenEmpty = this.queue === null && !isInterrupted && waiting.length === left.length;
    for (const [job, pods] of waitingJobs) {
      for (const row of pods.map(rowOf)) {
        if (log.reasonOf(row) === undefined && this.queue !== null && !isInterrupted) {
          log.explain(row, "the queue policy never started it");
        }
      }
      if (pods.some((pod) => scheduler.profileOf(pod) === undefined)) continue;
      // A gang with pods beyond its minimum may have run without them.
      if (placed.has(job)) continue;
      const profileOf = (pod: PodInfo) => must(scheduler.profileOf(pod), "it was checked");
      const needed = pods.slice(0, this.log.minimums.get(job));
      if (!this.#room.mayEverFit(Room.merged(needed.map((pod) => this.#room.partOf(pod, profileOf(pod)))))) {
        this.log[this.#room.blockingTaint(needed, profileOf) === undefined ? "tooLarge" : "unplaceable"].add(job);
      } else if (failedWhenEmpty) this.log.unplaceable.add(job);
    }
  }
}
