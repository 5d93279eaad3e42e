/** Clusters of live processes, for programs: what `mod.ts` builds on. */
export { createCluster, removeCluster, resumeCluster } from "./lifecycle/bring_up.ts";
export type { BringUpOptions, Progress } from "./lifecycle/wait_ready.ts";
export { adminClient } from "./api_access.ts";
export { CliError, exitCode } from "./errors.ts";
export { askSettledStatus, askStatus, stopProcesses, toolPlatform } from "./lifecycle/lifecycle.ts";
export { balancerUrl } from "./model/addresses.ts";
export type { UpRequest } from "./lifecycle/provision.ts";
export type { ClusterSpec } from "./model/spec.ts";
export * from "./sim/mod.ts";
export { type ClusterOptions, type LiveCluster, startLiveCluster } from "./live_cluster.ts";
export { type EnvtestOptions, startEnvtest } from "./npm/child_cluster.ts";
