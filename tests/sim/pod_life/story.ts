/** The types of a generated pod, what its containers do, and the record of its life that the model judges. */
import type { PodStatus } from "../../../api/gen/types.ts";

export type RestartPolicy = "Always" | "OnFailure" | "Never";
export const probeKinds = ["startup", "liveness", "readiness"] as const;
export type ProbeKind = typeof probeKinds[number];
/** A probe that hangs meets its timeout, and one with an error could not be run. */
export type Outcome = "success" | "failure" | "hang" | "error";

export interface ProbeStory {
  /** Whether the probe names a port that its container lacks. */
  readonly hasUnknownPort: boolean;
  /** Whether a readiness probe connects to its container, and so succeeds or fails at once. Others run a command. */
  readonly isTcp: boolean;
  readonly initialDelaySeconds: number;
  readonly periodSeconds: number;
  readonly timeoutSeconds: number;
  readonly successThreshold: number;
  readonly failureThreshold: number;
  readonly terminationGracePeriodSeconds?: number;
  /** The outcome of each try, over all of the container's instances. The list repeats. */
  readonly outcomes: readonly Outcome[];
  /** The duration of a success or a failure. */
  readonly takesMs: number;
}

/** The behaviour of one instance of a container. */
export interface Run {
  /** The process ends by itself after this time, unless it is null. */
  readonly lastsMs: number | null;
  readonly exitCode: number;
  /** The process ends this long after SIGTERM, or ignores the signal if it is null. */
  readonly afterSigtermMs: number | null;
  readonly sigtermExitCode: number;
}

export interface ContainerStory {
  readonly name: string;
  readonly role: "init" | "sidecar" | "main";
  readonly restartPolicy?: RestartPolicy;
  /** The exit code of a rule with the action `Restart`. */
  readonly restartsOn?: number;
  /** The last run repeats. */
  readonly runs: readonly Run[];
  readonly probes: Readonly<Partial<Record<ProbeKind, ProbeStory>>>;
  /** The duration of the `preStop` hook, if there is one. */
  readonly preStopMs?: number;
}

/** Something that happens to the pod from outside. */
export type Incident =
  | { readonly type: "delete" | "shutdown"; readonly graceSeconds: number }
  | { readonly type: "deadline" | "sandboxLost" }
  | { readonly type: "imageChange"; readonly name: string };

export interface PodStory {
  readonly restartPolicy: RestartPolicy;
  readonly terminationGracePeriodSeconds: number;
  /** The init containers and sidecars come first, in their order. */
  readonly containers: readonly ContainerStory[];
  /** The incidents are sorted by time. */
  readonly incidents: readonly (Incident & { readonly atMs: number })[];
  readonly lastsMs: number;
  /** How long a simulated runtime takes to create a sandbox, and to return a list. */
  readonly sandboxMs: number;
  readonly listMs: number;
}

/** A call of the kubelet to its runtime, which the model must have predicted. */
export type Action =
  | { readonly type: "sandbox" }
  | { readonly type: "start" | "preStop"; readonly name: string }
  | { readonly type: "stop"; readonly name: string; readonly graceMs: number }
  | { readonly type: "probe"; readonly name: string; readonly kind: ProbeKind };

export type PodEvent =
  | Action
  | Incident
  | { readonly type: "exit"; readonly name: string; readonly code: number }
  | { readonly type: "preStopEnd"; readonly name: string }
  | { readonly type: "probeEnd"; readonly name: string; readonly kind: ProbeKind; readonly outcome: Outcome }
  | { readonly type: "status"; readonly status: PodStatus }
  | { readonly type: "sandboxReady" | "end" };

/** The time counts from the pod's arrival at the kubelet. */
export type Entry = PodEvent & { readonly atMs: number };
