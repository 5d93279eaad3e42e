/** The scheduler, which assigns pods to nodes. */
export { startScheduler } from "./scheduler.ts";
export type { Scheduler, SchedulerConfig, SchedulerDeps, SchedulingExplanation, SchedulingTiming } from "./types.ts";
export type { DecisionRecord, NodeVerdict } from "./core/decision.ts";
export type { Plugin } from "./core/plugin.ts";
export type { QueuedPod, QueueName } from "./core/queue.ts";
export { plugins } from "./plugins/mod.ts";
export { type ScoringStrategy, strategyTypes } from "./plugins/scoring_strategy.ts";
export { type ExtensionPoint, extensionPoints, type PluginArgs, type ProfileSettings } from "./plugins/settings.ts";
export { type Simulation, type Simulator, startSimulator } from "./trial.ts";
export type { ExtenderSettings, UserPluginSettings } from "./plugins/settings.ts";
export { LoadedPlugin } from "./extension/loaded_plugin.ts";
export type {
  JobFacts,
  SchedulerNode,
  SchedulerPlugin,
  SchedulerResources,
  SchedulingContext,
} from "./extension/user_plugin.ts";
export type { JobQueue, QueuedJob, QueuePolicy } from "./extension/queue_policy.ts";
