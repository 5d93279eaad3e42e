/** The host's support for containers: the choice of a runtime, cgroups, systemd and user namespaces. */
export { chooseRuntime, requestedRuntime, type RuntimeChoice } from "./choose_runtime.ts";
export {
  readClusterCgroup,
  removeClusterCgroup,
  supervisorCgroupWrapper,
  wrapInSystemdScope,
} from "./cluster_cgroup.ts";
export { criSettingsOf } from "./cri.ts";
export { unitMarker, unitName, unitText } from "./service_unit.ts";
export { endsAtLogout, findDelegatedService, hasSystemd, isLingering, probeScopes, systemdCommand } from "./systemd.ts";
export { nearestExistingPath, oldestTestedKernel } from "./trial.ts";
export {
  appArmorSysctl,
  exemptUnsharePath,
  findExemptUnshare,
  findNamespaceObstacle,
  namespaceSysctls,
  sysctlPath,
  unshareProgram,
} from "./user_namespaces.ts";
export { prepareMounts, withAbsoluteMounts, withResolvedMounts } from "./node_mounts.ts";
export { unenforcedLimitWarnings } from "./node_sizes.ts";
