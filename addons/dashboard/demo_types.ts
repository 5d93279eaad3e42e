/** The view that a demo adds to the dashboard's map, and the messages between a static page and its simulator. */
import type { DemoTimers, Statement } from "./core/account.ts";
import type { MapPod } from "./core/map_pods.ts";
import type { PodDetails } from "./lesson_types.ts";

/** The cluster as the demo's own client last saw it. */
export interface StageView {
  readonly nodes: readonly MapNode[];
  readonly pods: readonly MapPod[];
  readonly workloads: readonly WorkloadView[];
  /** The Services that get requests. */
  readonly services: readonly ServiceView[];
  readonly store: readonly MemberView[];
  /** Whether the last write of the demo's own client succeeded. It is null before the first has ended. */
  readonly isApiWorking: boolean | null;
  readonly countdowns: readonly Countdown[];
  /** It is absent if the cluster has Kubernetes's own timers. */
  readonly shortened?: { readonly own: DemoTimers; readonly upstream: DemoTimers } | undefined;
}

export interface MapNode {
  readonly name: string;
  readonly zone: string;
  readonly isNotReady: boolean;
  readonly isCordoned: boolean;
  readonly ip?: string | undefined;
  /** The CPU that its pods may request. */
  readonly cpuMillis?: number;
}

export interface WorkloadView {
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
  readonly desired: number;
  readonly ready: number;
  /** The first metric of its autoscaler, as `kubectl get hpa` writes the two values. */
  readonly load?: { readonly current: string; readonly target: string } | undefined;
  /** The maximum of its autoscaler, while the load asks for more pods than that. */
  readonly limitedTo?: number | undefined;
}

export interface ServiceView {
  readonly namespace: string;
  readonly name: string;
  /** The names of the pods that it lists as ready. */
  readonly pods: readonly string[];
  /** The requests of the last moments, for each second. */
  readonly okRate: number;
  readonly failureRate: number;
  readonly clusterIP?: string | undefined;
  /** Why its requests fail, or why they prove nothing. */
  readonly problem?: Statement | undefined;
}

/** A member that does not run has the numbers that it last reported. */
export interface MemberView {
  readonly name: string;
  readonly zone: string;
  readonly state: "leader" | "follower" | "no leader" | "down" | "paused";
  /** Whether faults keep it from all other members. */
  readonly isCutOff: boolean;
  readonly term: number;
  /** The member that got its vote in this term, or "". */
  readonly vote: string;
  readonly lastIndex: number;
  readonly commit: number;
}

/** A timer that runs for a node. The controller acts some time after it has run out. */
export interface Countdown {
  readonly node: string;
  readonly until: "NotReady" | "eviction";
  readonly leftMs: number;
  readonly totalMs: number;
}

export type UserAction =
  | { readonly kind: "command"; readonly line: string }
  | { readonly kind: "file"; readonly name: string; readonly text: string }
  /** It ends the commands that still run, as Ctrl-C does. */
  | { readonly kind: "interrupt" }
  /** It lets the command that waits for the editor go on. */
  | { readonly kind: "closeEditor" }
  /** It goes on to the next part of a lesson. */
  | { readonly kind: "next" };

/** Everything that decides a simulated run, besides the files of the site. */
export interface Script {
  readonly seed: number;
  /** The step of the tour that the run plays, or -1 for none. */
  readonly step: number;
  /** Whether `step` counts the lessons of the built-in course instead. */
  readonly isCourse?: boolean;
  /** The times are whole virtual milliseconds since the run began, and never decrease. */
  readonly actions: readonly (UserAction & { readonly atMs: number })[];
}

export type PlayerRequest =
  /** It starts a new cluster, and plays the script up to that time. */
  | { readonly kind: "open"; readonly script: Script; readonly atMs: number; readonly isPaused: boolean }
  | { readonly kind: "seek"; readonly atMs: number }
  /** It goes to an event, or to the moment at which the present part of a lesson passes. */
  | { readonly kind: "skip"; readonly to: "next" | "previous" | "passed" }
  /** It chooses the pod, as `NAMESPACE/NAME`, whose details the views carry. */
  | { readonly kind: "inspect"; readonly pod: string | null }
  | { readonly kind: "pause"; readonly isPaused: boolean }
  /** The virtual seconds for each real one. */
  | { readonly kind: "speed"; readonly speed: number }
  | { readonly kind: "act"; readonly action: UserAction };

export interface PlayerView {
  readonly atMs: number;
  /** The latest time that this run has reached. */
  readonly endMs: number;
  readonly isPaused: boolean;
  readonly speed: number;
  readonly terminal: readonly TerminalEntry[];
  readonly pod?: PodDetails | undefined;
  /** It is `$`, or the prompt of a container's shell. */
  readonly prompt: string;
  /** Whether the terminal's shell is in another directory than that of the editor's files. */
  readonly hasLeftHome?: boolean;
  readonly editing?: EditedFile | undefined;
}

/** A file that a command has opened in the editor. Each opening has another ID. */
export interface EditedFile {
  readonly id: number;
  readonly name: string;
}

export interface TerminalEntry {
  readonly id: number;
  readonly prompt?: string;
  readonly line: string;
  readonly output: string;
  /** It is null while the command runs. */
  readonly exitCode: number | null;
}

/** The limits of a script, which may come from a link. */
export const scriptLimits = { actions: 1_000, lineLength: 50_000, textLength: 500_000, atMs: 24 * 3_600_000 } as const;
