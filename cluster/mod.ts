/** The programmatic API for clusters of real processes, which the top-level `mod.ts` builds on. */
export {
  type BringUpOptions,
  createCluster,
  type Progress,
  removeCluster,
  resumeCluster,
  type UpRequest,
} from "./operations/lifecycle/mod.ts";
export { type ClusterOptions, type LiveCluster, startLiveCluster } from "./request/mod.ts";
export { adminClient, cliPlatform } from "./host/access/mod.ts";
export { CliError, exitCode } from "./system/mod.ts";
export { queryStatus, queryStatusAfterStandbys, stopProcesses } from "./operations/control/mod.ts";
export { balancerUrl, type ClusterSpec } from "./model/mod.ts";
export * from "./sim/mod.ts";
export { type EnvtestOptions, startEnvtest } from "./npm/mod.ts";
