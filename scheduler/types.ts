import type { RestClient } from "../client/mod.ts";
import type { Component, Http, Platform, UserModules } from "../platform/mod.ts";
import type { DecisionRecord } from "./core/decision.ts";
import type { Explanation } from "./core/explanation.ts";
import type { Plugin } from "./core/plugin.ts";
import type { QueuedPod } from "./core/queue.ts";
import type { LoadedPluginState } from "./extension/loaded_plugin.ts";
import type { ProfileSettings } from "./plugins/settings.ts";

export interface SchedulerConfig {
  /** Unique among the scheduler's candidates. */
  readonly identity: string;
  /** Only pods with this `spec.schedulerName` are seen. */
  readonly schedulerName: string;
  /** For the choice among equally good nodes: same seed, same pod, same cluster, same node. */
  readonly seed: number;
  /** The plugins that filter and score, in order. The default is those of `plugins/mod.ts`. */
  readonly plugins?: readonly Plugin[];
  /** In the place of those two: a `spec.schedulerName` each. The name above is then the Lease's alone. */
  readonly profiles?: readonly ProfileSettings[] | undefined;
  /** The API serves PodGroups, and their pods are scheduled together. */
  readonly gangs?: boolean | undefined;
  readonly timers: {
    readonly leaseDurationMs: number;
    readonly renewDeadlineMs: number;
    readonly retryPeriodMs: number;
    readonly alignsRenewals?: boolean;
  };
  /** Told of every pod that got its node. */
  readonly onScheduled?: (timing: SchedulingTiming) => void;
}

/** Where the time of one successful attempt went, milliseconds. */
export interface SchedulingTiming {
  /** From entering the active queue to being taken out of it. */
  readonly queuedMs: number;
  readonly decisionMs: number;
  /** From the decision to the API server's answer to the Binding. */
  readonly bindMs: number;
}

export interface SchedulerDeps extends Pick<Platform, "clock" | "timers" | "random" | "log" | "metrics"> {
  readonly client: RestClient;
  /** For the Lease alone, so that a renewal never waits behind binds; `client` when left out. */
  readonly electionClient?: RestClient;
  /** For Events, so that binds never wait behind them; `client` when left out. */
  readonly eventClient?: RestClient;
  /** Needed where profiles name plugins of the user's, resp. extenders. */
  readonly modules?: UserModules | undefined;
  readonly http?: Pick<Http, "client">;
}

export interface Scheduler extends Component {
  readonly isLeader: boolean;
  /** The last decisions, newest first. @param pod `namespace/name` or uid */
  decisions(pod?: string): readonly DecisionRecord[];
  /** Null: it is unknown, has ended, or waits for another scheduler. @param pod `namespace/name` */
  why(pod: string): Why | null;
  /** Waiting pods, in order of name, bounded by `limits.maxListedPods`. */
  queue(): readonly QueuedPod[];
}

/** Why a pod is where it is, or nowhere. */
export interface Why extends Explanation {
  /** The reason that keeps the pod from being tried at all. */
  readonly gate: string | null;
  /** The last one, if this candidate made it and still has it. */
  readonly decision: DecisionRecord | null;
  readonly userPlugins: readonly LoadedPluginState[];
}
