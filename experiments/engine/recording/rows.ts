/** The recording of a run, which is all that analysis and reports read. Times are milliseconds since the run began. */
import type { TimerName, TimerProfile } from "../../../cluster/model/mod.ts";
import type { WindowChecks } from "../checkers/window_checks.ts";
import type { LoadRecord } from "../clients/load.ts";
import type { ProbePace } from "../clients/probe_paces.ts";
import type { ProbeName } from "../clients/probes.ts";
import type { ProbeRecord } from "../clients/probe_series.ts";
import type { WatchedEvent, WatchRecord } from "../clients/watchers.ts";
import type { Step, Traffic } from "../experiment_file/types.ts";
import type { RunDoubt } from "./run_doubt.ts";

/** The system under test: our processes, our components on virtual time, or the programs of Kubernetes. */
export type System = "live" | "virtual" | "kubernetes" | "context";

export interface RequestRow {
  readonly dueMs: number;
  /** The time until the response or the failure. It counts from `dueMs`, so that a stalled client hides nothing. */
  readonly latencyMs: number;
  /** The pod that the request went to or the holder of a Lease, if that is known. */
  readonly pod: string;
  /** Empty if the request succeeded. */
  readonly error: string;
  /** Whether it is a read of the API or the store, which does not end a gap between writes. */
  readonly isRead?: true;
  /** The ID of a write that was acknowledged to a client pod, which did not find it again. */
  readonly lostId?: string;
  /** For an operation of a client pod that failed or hung, how long before its end the client was without service. */
  readonly blockedMs?: number;
  /** For an operation of a control plane's probe that failed or was late, the time from `dueMs` that it stands for. */
  readonly lastsMs?: number;
}

export interface LogLine {
  readonly atMs: number;
  readonly text: string;
}

/** The log of a pod, the output of a command, the operations that a client pod printed, or its other lines. */
export interface LogRecording {
  readonly kind: "pod" | "command" | "operations" | "client";
  readonly source: string;
  readonly lines: readonly LogLine[];
  /** The number of earlier lines, for which there was no room. */
  readonly dropped: number;
}

/** An operation of a client with `check: registers`. Its times are the client's own, and null is an absent key. */
export type RegisterLine =
  & { readonly key: string; readonly startSeconds: number; readonly endSeconds: number }
  & (
    | { readonly word: "read"; readonly value: string | null }
    | { readonly word: "write"; readonly value: string; readonly outcome: "ok" | "fail" | "unknown" }
  );

export interface RegisterRecording {
  readonly lines: readonly RegisterLine[];
  /** The operations that the lines may lack. A client that SIGTERM ends at once does not print those under way. */
  readonly mayLack: "none" | "last" | "any";
}

/** The outcome of a client pod. */
export interface ClientRecording {
  readonly node: string;
  /** Null if its exit was not observed. */
  readonly exitCode: number | null;
  /** Whether it printed operations. Otherwise its exit code alone is its verdict. */
  readonly hasOperations: boolean;
  /** The IDs that it printed with `ok`, in its whole life. */
  readonly acknowledged: number;
  /** The number of those that it did not read back, or null if that is unknown. */
  readonly lost: number | null;
  /** If `lost` is known, the IDs that it read back more than once, and those that it read back although they had failed. */
  readonly duplicates?: number;
  readonly refusedButPresent?: number;
  /** Why it has not passed, or null if it has. */
  readonly failure: string | null;
  /** Whether each of its operations came with a latency. */
  readonly timesItself: boolean;
}

/** The errors of requests that the model tells apart. */
export const requestErrors = {
  timeout: "timeout",
  late: "late",
  unfinished: "not finished when the run ended",
  noEndpoints: "no endpoints",
  noLocalEndpoints: "no endpoints on the node",
  refused: "connection refused",
  starting: "connection refused: the container does not serve yet",
  stopped: "connection refused: the container has stopped",
  notSent: "not sent: too many in flight",
} as const;

const statusLead = "status ";

/** Returns the error of a response with this status, which is "" for a success. */
export function errorOfStatus(code: number): string {
  return code < 400 ? "" : `${statusLead}${code}`;
}

/** Returns whether the server has refused the request with a status from 400 to 499. */
export function isClientError(error: string): boolean {
  return error.startsWith(`${statusLead}4`);
}

export type EventName =
  | "fault"
  | "healed"
  | "step"
  | "affected"
  | "first failure"
  | "failures end"
  | "failures resume"
  | "last failure"
  | "first lost write"
  | "last lost write"
  | "server changed"
  | "two writers"
  | "one writer"
  | "last heartbeat"
  | "registered"
  | "NotReady"
  | "tainted"
  | "unready"
  | "endpoints removed"
  | "evicted"
  | "terminating"
  | "deleted"
  | "unschedulable"
  | "scheduled"
  | "started"
  | "Ready"
  | "endpoints added"
  | "last renewal"
  | "leader elected"
  | "excluded"
  | "disconnected"
  | "admitted"
  | "restarted"
  | "recovered";

export interface TimelineEvent {
  readonly atMs: number;
  readonly event: EventName;
  /** Such as `node/worker-2` or `pod/shop-1`. The namespace is left out if it is `default`. */
  readonly object: string;
  /** The timer, probe or setting that explains the wait for this event, or else what was observed. It may be empty. */
  readonly cause: string;
  /** For a fault or its healing in real time, how long after `atMs` it was in full effect, unless that was at once. */
  readonly tookMs?: number;
}

export interface Setup {
  readonly system: System;
  /** The name of the subject in reports, unless it is a whole cluster on one machine. */
  readonly subject?: string;
  /** The kind of simulation, for a run in virtual time. */
  readonly simulation?: "abridged" | "full";
  /** Why the simulation was the full one. */
  readonly fullReason?: string;
  /** Whether the cluster existed before the run. */
  readonly isShared: boolean;
  readonly controlPlanes: number;
  readonly workers: number;
  readonly hollowNodes: number;
  readonly zones: number;
  /** `simulated`, or the container runtime. */
  readonly runtime: string;
  readonly kubernetesVersion: string;
  /** Only the subject `kubernetes` has it. */
  readonly etcdVersion?: string;
  readonly timerProfile: TimerProfile;
  readonly timersMs: Readonly<Record<TimerName, number>>;
  readonly hasSchedulerConfig: boolean;
  /** Whether the requests of the scheduler or the controllers have a rate limit. */
  readonly hasRateLimits?: true;
  /** The faults of others that the cluster had when the run began. */
  readonly standingFaults: readonly string[];
}

/** A step that the run began. */
export interface StepRow extends Pick<Step, "kind" | "line" | "text"> {
  readonly atMs: number;
  /** The reach of a fault, a drain or a NoExecute taint. */
  readonly reach?: StepReach;
  /** Whether it is a command of the user's that ran while a fault of the run lasted. */
  readonly isCheckInFault?: true;
  /** Why an `apply` did not have its effect. */
  readonly missed?: string;
  /** Says which pods it hit, if the client pods depend on none of them. */
  readonly unrelated?: string;
  /** The clients that connect to nothing that it hit, each with one of the pods or workloads that it hit. */
  readonly inferred?: readonly { readonly client: string; readonly object: string }[];
  /** The client pods whose database it missed, although it hit that of another. */
  readonly missedClients?: readonly string[];
}

export interface StepReach {
  /** A sentence for each part of the targets that the fault leaves as it is. */
  readonly unaffected: readonly string[];
  /** The pods with claims that lost power, but kept what they had not synced. */
  readonly podsWithKeptWrites?: readonly string[];
  /** A fault of the network may lie between several sides. Every other step has one. */
  readonly sides: number;
  /** The sides that have nodes or pods, rather than components alone. */
  readonly sidesWithPods: number;
  /** The pods among the targets that get the traffic, and the others. */
  readonly servingPods: number;
  readonly otherPods: number;
  /** Whether it lies between several sides, of which at most one has such pods or a component. */
  readonly separatesNothing?: true;
}

export interface TrafficRecording {
  readonly name: string;
  readonly kind: Traffic["kind"];
  readonly rate: number;
  readonly requests: readonly RequestRow[];
  /** Whether requests were still failing when the run ended. */
  readonly isFailing: boolean;
  /** Whether any request was modelled rather than sent. */
  readonly isModelled?: boolean;
  /** Whether a pod sent the requests to the Service or Ingress. */
  readonly isInside?: boolean;
  /** The node of that pod. */
  readonly senderNode?: string;
  /** Why the requests are not all that the file asks for. */
  readonly problem?: string;
  readonly client?: ClientRecording;
  /** When a client pod printed its first operation that succeeded. */
  readonly firstOkAtMs?: number;
  /** When a client pod began its last read of a register. */
  readonly lastReadAtMs?: number;
  /** Whether a client pod without `check` printed reads or writes of registers. */
  readonly lacksCheck?: true;
  readonly registers?: RegisterRecording;
  /** For a client pod, its lost writes, including those from before and after the time of the run. */
  readonly lostWrites?: readonly RequestRow[];
  /** For a client pod that hung when the run ended, how long it had printed no operation. */
  readonly finalSilenceMs?: number;
  /** For a workload, its ready pods. */
  readonly replicas?: Replicas;
  /** For a Lease or a workload, whether it belongs to the application rather than to the control plane. */
  readonly isHeldByPod?: boolean;
  /** How the traffic treated its Service, and the settings of that Service which it did not test. */
  readonly notes?: readonly string[];
  readonly caveats?: readonly RunDoubt[];
  /** Whether a userspace proxy relays the requests, and their timeout leaves it time to try another endpoint. */
  readonly hidesLostPods?: boolean;
  /** The nodes that a partition kept from every ready endpoint for longest, while requests from outside could reach one. */
  readonly cutOff?: { readonly nodes: readonly string[]; readonly durationMs: number } | undefined;
  /** For traffic to the API or the store, the operations and watch events to be checked. */
  readonly history?: History;
  /** For traffic with `window`, which keeps no history, what the checks found. */
  readonly windows?: WindowChecks;
  /** For the operations of a probe, the name of the item that ran it. */
  readonly probeOf?: string;
  /** For a probe, the time in which its operations were slow only while the run's own process stalled. */
  readonly unobservedMs?: number;
  /** For one of the probes of a control plane, which it is. */
  readonly probe?: ProbePace & { readonly name: ProbeName };
}

/** A period of a run. */
export interface Span {
  readonly fromMs: number;
  readonly toMs: number;
}

/** A process of the control plane through a run. */
export interface ProcessLane {
  readonly name: string;
  /** The roles of the process, such as `leader`, `follower`, `standby`, `serving` or `starting`, with the term if it has one. */
  readonly roles: readonly (Span & { readonly role: string; readonly term?: number })[];
  /** The faults that were aimed at it, such as `paused` or `partitioned`. */
  readonly faults: readonly (Span & { readonly what: string })[];
}

/** An event that can end an outage of the control plane. */
export interface OutageEnding {
  readonly atMs: number;
  /** The probe that it matters to, if it does not matter to all. */
  readonly probe?: ProbeName;
  /** A clause that says what happened, and names the timers that decided when. */
  readonly reason: string;
  readonly isStoreElection?: boolean;
  readonly isHealing?: boolean;
}

export interface ControlPlaneRecording {
  readonly processes: readonly ProcessLane[];
  /** They are in the order of their times. */
  readonly endings: readonly OutageEnding[];
  /** The periods in which faults left no majority of the store that an apiserver and its clients could reach. */
  readonly withoutQuorum: readonly Span[];
  /** The periods in which an apiserver was under a fault while another had a quorum. */
  readonly withBadApiServer: readonly Span[];
  /** The periods in which a member of the store did not answer, and had closed no connection. */
  readonly silentMembers: readonly (Span & { readonly name: string; readonly isOff?: boolean })[];
  /** The periods in which a fault had filled the disk of a member of the store. */
  readonly withFullDisk?: readonly Span[];
  /** The periods in which any other fault lasted. */
  readonly withOtherFault?: readonly Span[];
}

/** The nodes that no step was aimed at, and the pods of the probes' application on them, to which something happened. */
export interface Bystanders {
  readonly nodesNotReady: number;
  readonly podsUnready: number;
  readonly podsEvicted: number;
}

/** The restarts and the writers of the user's controller. */
export interface ControllerFigures {
  readonly replicas: number;
  /** How often a replica was started again, also after a step had ended it. */
  readonly restarts: number;
  readonly exits: readonly {
    readonly replica: string;
    readonly atMs: number;
    readonly code: number;
    /** Whether a step has killed it or shut it down. */
    readonly isByFault: boolean;
  }[];
  /** The periods in which the API acknowledged writes of several replicas, other than of Leases and Events. */
  readonly twoWriters: readonly {
    readonly startMs: number;
    readonly endMs: number;
    readonly durationMs: number;
    readonly replicas: readonly string[];
  }[];
}

/** The pods of a workload from some time on. */
export interface ReplicaCount {
  readonly atMs: number;
  readonly ready: number;
  readonly desired: number;
}

export interface Replicas {
  /** There is an item for each change. The times are those of the monotonic clock. */
  readonly counts: readonly ReplicaCount[];
  readonly endMs: number;
  /** The names of all pods that the workload had at any time of the run. */
  readonly pods: readonly string[];
  /** Whether its controller reported all replicas updated and ready at the end. */
  readonly isRolledOut: boolean;
  /** The reason why a pod could not start at the end, or "". */
  readonly obstacle: string;
  /** It is present if other pods are blocked for other reasons. */
  readonly otherObstacles?: readonly string[];
}

/** A history is what the clients of the API or the store saw. Its times are those of the monotonic clock. */
export interface History {
  readonly operations: readonly LoadRecord[];
  /** The operations that were not sent, because too many were in flight. */
  readonly shed: number;
  readonly watches: readonly WatchRecord[];
  /** The events as a new watch replayed them after the run. If null, only the watchers' events are available. */
  readonly replayed: readonly Omit<WatchedEvent, "at">[] | null;
  /** Null if the traffic has no `probe`. */
  readonly probes: readonly ProbeRecord[] | null;
}

/** A change of role that a member of the store has logged. */
export interface MemberLogEvent {
  readonly member: string;
  /** Milliseconds after the fault. */
  readonly atMs: number;
  readonly what: string;
}

/** Begins the `what` of a member that has become the leader. Result files have no other field for the role. */
export const leadsText = "leads";

export function hasBecomeLeader({ what }: Pick<MemberLogEvent, "what">): boolean {
  return what.startsWith(leadsText);
}

/** A fault that a step injected. Its times are those of the monotonic clock, like those of a history. */
export interface FaultRecord {
  readonly target: string;
  readonly at: number;
  /** The next leader of the store, the scheduler or the controller manager, if the fault hit one of those. */
  readonly newLeader: { readonly at: number; readonly name: string } | null;
  /** The changes of role that the members of the store logged between the fault and the next one. */
  readonly notes: readonly MemberLogEvent[];
  /** Whether a `settle` step has since found the cluster recovered. */
  readonly hasSettled: boolean;
}

/** A pod as it was at some moment of the run. */
export interface PodRow {
  readonly namespace: string;
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly node: string;
  readonly zone: string;
  readonly isReady: boolean;
  readonly isTerminating: boolean;
  /** Why the scheduler finds no node for it, or "". */
  readonly unschedulable: string;
}

/** A step with the fields that it has in an experiment file. */
export type WrittenStep = Readonly<Record<string, unknown>>;

export interface RunRecording {
  readonly setup: Setup;
  readonly durationMs: number;
  readonly traffic: readonly TrafficRecording[];
  readonly steps: readonly StepRow[];
  readonly faults?: readonly FaultRecord[];
  /** Only a run with traffic to the API or the store has it. */
  readonly controlPlane?: ControlPlaneRecording;
  /** Only a run with the item `controlPlane` has them. */
  readonly bystanders?: Bystanders;
  /** Only a run with the item `controller` has it. */
  readonly controller?: ControllerFigures;
  /** Whether a fault lasted until the traffic ended. */
  readonly endsBroken?: true;
  /** Whether a step failed or was never taken. */
  readonly isCutShort?: true;
  /** When each harm to the bystanders began. */
  readonly harmedAtMs?: readonly number[];
  /** How many faults of each kind the `nemesis` steps injected. */
  readonly nemesis?: Readonly<Record<string, number>>;
  /** For each `nemesis` step that began, ordinary steps that do what it did. */
  readonly nemesisSteps?: readonly (readonly WrittenStep[])[];
  /** The doubts about the whole run. */
  readonly caveats?: readonly RunDoubt[];
  /** A sentence for each reason why the dump of the run's cluster may lack pods, which would have taken room. */
  readonly missingPods?: readonly string[];
  /** A sentence for each fault that at some time could not follow its targets. */
  readonly faultProblems: readonly string[];
  readonly timeline: readonly TimelineEvent[];
  /** A sentence for each command or Job of the user's that has passed. */
  readonly checks?: readonly string[];
  readonly logs?: readonly LogRecording[];
  /** The pods just before the first fault or drain, and when the traffic ended. */
  readonly podsBefore: readonly PodRow[];
  readonly podsAfter: readonly PodRow[];
  /** Why the run did not do what the file says. With any, it is not green. */
  readonly problems: readonly string[];
}
