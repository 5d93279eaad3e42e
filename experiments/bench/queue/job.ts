import type { Pod } from "../../../api/gen/types.ts";
import { must } from "../../../base/assert.ts";
import type { PodInfo } from "../../../scheduler/core/node_info.ts";
import { resourcesOf } from "../../../scheduler/extension/context.ts";
import type { QueuedJob } from "../../../scheduler/extension/queue_policy.ts";
import type { SchedulerResources } from "../../../scheduler/extension/user_plugin.ts";
import { jobNameOf, type TraceRow } from "../input/workload.ts";
import { byDifficulty, Room, type RoomChange, type RoomPart } from "./room.ts";

/** A pod as it arrives in the queue. */
export interface JobMember {
  readonly info: PodInfo;
  readonly part: RoomPart;
  readonly row: TraceRow | undefined;
  readonly estimateMs: number;
}

/** A job in the queue. A gang has the user, the priority and the columns of its first pod. */
export class Job implements QueuedJob {
  readonly name: string;
  readonly user: string;
  readonly priority: number;
  readonly arrivedMs: number;
  readonly estimateMs: number;
  startedMs: number | null = null;
  readonly members: readonly JobMember[];
  readonly parts: readonly RoomPart[];
  /** Counts the arrivals, and so breaks ties in the queue's order. */
  readonly sequence: number;
  /** The room that each running pod will free, by the pod's UID. */
  readonly occupied = new Map<string, RoomChange>();
  #requests: SchedulerResources | undefined;
  #columns: Readonly<Record<string, string>> | undefined;

  constructor(members: readonly JobMember[], arrivedMs: number, sequence: number) {
    const { info, row, part } = must(members[0], "a job has a pod");
    this.name = jobNameOf(info, row);
    this.user = row?.user ?? "";
    this.priority = info.priority;
    this.arrivedMs = arrivedMs;
    this.estimateMs = members.reduce((longest, { estimateMs }) => Math.max(longest, estimateMs), 0);
    this.members = members;
    this.parts = members.length === 1 ? [part] : Room.merged(members.map(({ part }) => part));
    this.sequence = sequence;
  }

  /** Returns the pods in the order of the parts, in which a hold plans their nodes too. */
  inOrderOfPlacement(): PodInfo[] {
    const members = this.parts.length === 1
      ? this.members
      : this.members.toSorted((a, b) => byDifficulty(a.part, b.part));
    return members.map(({ info }) => info);
  }

  get pods(): Readonly<Pod>[] {
    return this.members.map(({ info }) => info.pod);
  }

  get requests(): SchedulerResources {
    return this.#requests ??= resourcesOf(this.members.map(({ info }) => info.request));
  }

  get columns(): Readonly<Record<string, string>> {
    return this.#columns ??= this.members[0]?.row?.columns() ?? {};
  }
}
