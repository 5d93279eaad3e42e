/** The host's support for containers: the choice of a runtime, cgroups, systemd and user namespaces. */
export { chooseRuntime, requestedRuntime, type RuntimeChoice } from "./choose_runtime.ts";
export { inHelperScope, readClusterCgroup, removeClusterCgroup, supervisorPlacement } from "./cluster_cgroup.ts";
export { criOf } from "./cri.ts";
export { unitMarker, unitName, unitText } from "./service_unit.ts";
export { endsAtLogout, findDelegatedService, hasSystemd, isLingering, managerCommand, probeScopes } from "./systemd.ts";
export { nearestDirectory, oldestTestedKernel } from "./trial.ts";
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
export { unenforcedSizes } from "./node_sizes.ts";
