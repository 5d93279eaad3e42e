/** Finds, queries, starts and stops a cluster's processes, and cleans up after them. */
export { adoptOrphans, findOrphans } from "./adoption.ts";
export { awaitHangingSave, backupDirectory, backupProblem, scheduledBackups } from "./backup_schedule.ts";
export { claimDirectory, removeTree } from "./claim.ts";
export { findContainerProcesses, readProcessTable } from "./cleanup.ts";
export * from "./cluster_control.ts";
export { componentStatuses, withLeaders } from "./component_statuses.ts";
export { fetchDependencies } from "./dependencies.ts";
export {
  currentDirectoryOf,
  directoryProblemOf,
  listDirectoryProblems,
  requireDirectoryInPlace,
  restoreSpecFromMarker,
  runningClustersOf,
} from "./displaced.ts";
export { healFaults, injectFaults, liveFaultableCluster } from "./faults.ts";
export {
  hostWarnings,
  logoutProblem,
  nodeSizeWarnings,
  requireContainerSupport,
  runtimeFallbackNotice,
} from "./host_warnings.ts";
export { withNodeLeasesRenewed } from "./node_leases.ts";
export * from "./processes.ts";
export { belowVolumes, machineOf, requiredPathOf, type VolumeSite } from "./stored_volumes.ts";
export { describeAlarms, storeAlarmProblems } from "./store_alarms.ts";
export * from "./portable.ts";
