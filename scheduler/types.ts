import type { Features } from "../api/versions/mod.ts";
import type { RestClient } from "../client/mod.ts";
import type { RateLimit } from "../client/rate_limiter.ts";
import type { Component, Http, Platform, UserModules } from "../platform/mod.ts";
import type { DecisionRecord } from "./core/decision.ts";
import type { Explanation } from "./core/explanation.ts";
import type { Plugin } from "./core/plugin.ts";
import type { QueuedPod } from "./core/queue.ts";
import type { LoadedPluginState } from "./extension/loaded_plugin.ts";
import type { ProfileSettings } from "./plugins/settings.ts";

export interface SchedulerConfig {
  readonly identity: string;
  /** Only pods with this `spec.schedulerName` are scheduled. */
  readonly schedulerName: string;
  /** The seed for breaking ties. The same seed, pod and cluster state always give the same node. */
  readonly seed: number;
  /** The plugins that filter and score, in order. The default is those of `plugins/mod.ts`. */
  readonly plugins?: readonly Plugin[];
  /** Overrides `plugins`, with one profile per `spec.schedulerName`. `schedulerName` then only names the Lease. */
  readonly profiles?: readonly ProfileSettings[] | undefined;
  /** Defaults to those of Kubernetes 1.36. */
  readonly features?: Features | undefined;
  readonly timers: {
    readonly leaseDurationMs: number;
    readonly renewDeadlineMs: number;
    readonly retryPeriodMs: number;
    readonly alignsRenewals?: boolean;
    readonly waitsForExpiry?: boolean;
  };
  /** The limit of binds and other requests about pods. Informers, Events and the Lease have none, nor is there a default. */
  readonly clientRateLimit?: RateLimit | undefined;
  /** Recognizes the identities of this scheduler's instances. It does not schedule while another holds `kube-scheduler`. */
  readonly isInstance?: (identity: string) => boolean;
  readonly onScheduled?: (timing: SchedulingTiming) => void;
}

/** The stages of a bound pod, in milliseconds. `queuedMs`, `decisionMs` and `bindMs` follow each other without a gap. */
export interface SchedulingTiming {
  /** `namespace/name`. */
  readonly pod: string;
  /** The number of attempts, including the successful one. */
  readonly attempts: number;
  /** The time from the scheduler's first sight of the pod to its successful attempt: gates, failures and back-off too. */
  readonly queuedMs: number;
  /** The successful attempt's decision, which includes the extenders and the other members of a gang. */
  readonly decisionMs: number;
  /** The parts of `decisionMs` that filtered and scored for this pod. Both are 0 if it took its nominated node. */
  readonly filterMs: number;
  readonly scoreMs: number;
  /** The part of `decisionMs` that consulted extenders about this pod. It is absent if none was consulted. */
  readonly extenderMs?: number | undefined;
  /** The time from the decision to the apiserver's response to the bind. */
  readonly bindMs: number;
}

export interface SchedulerDeps
  extends Pick<Platform, "clock" | "timers" | "random" | "log" | "metrics" | "reportPause"> {
  readonly client: RestClient;
  /** A separate client for the Lease, so that renewals never queue behind binds. Defaults to `client`. */
  readonly electionClient?: RestClient;
  /** `modules` is required if a profile has user plugins, and `http` if it has extenders. */
  readonly modules?: UserModules | undefined;
  readonly http?: Pick<Http, "client">;
}

export interface Scheduler extends Component {
  readonly isLeader: boolean;
  /** The user plugins of all profiles. */
  readonly userPlugins: readonly LoadedPluginState[];
  /** The last decisions, newest first. @param pod `namespace/name` or uid */
  decisions(pod?: string): readonly DecisionRecord[];
  /** Explains a pod; null if it is unknown, finished or pending for another scheduler. @param pod `namespace/name` */
  why(pod: string): SchedulingExplanation | null;
  /** Waiting pods, in order of name, bounded by `limits.maxListedPods`. */
  queue(): readonly QueuedPod[];
}

export interface SchedulingExplanation extends Explanation {
  readonly gate: string | null;
  /** The pod's last decision, if this instance made it and still has the record. */
  readonly decision: DecisionRecord | null;
  readonly userPlugins: readonly LoadedPluginState[];
}
