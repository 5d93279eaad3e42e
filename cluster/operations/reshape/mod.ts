/** Changes to an existing cluster: its nodes, members and addresses, its recovery and its upgrade. */
export { corefileHint, findCorefileProblem, rollAddOns } from "./add_ons.ts";
export { changeAddresses } from "./addresses.ts";
export { scaleControlPlanes } from "./control_planes.ts";
export {
  addMember,
  type JoinOptions,
  listMembers,
  promoteMember,
  removeMember,
  replaceMember,
  withStore,
} from "./members.ts";
export { addWorkers, drainNodes, removeWorkers, scaleHollowNodes, scaleWorkers } from "./nodes.ts";
export { readNewestStoreLog, recoverStore } from "./recover.ts";
export { applySpecChange, reconfigureCluster, type ReconfigureContext, withReconfigureLock } from "./reshaping.ts";
export { waitFor } from "./wait_for.ts";
export { reserveRevision } from "./revision.ts";
export { configureSchedulers } from "./schedulers.ts";
export { convertToMultiMachine, replaceRosterMember } from "./several_machines.ts";
export { replaceComponents, upgrade } from "./upgrade.ts";
export { addMappings, mappingFailures, removeMappings } from "./ports.ts";
export { checkVersionSkew, checkVersionStep, upgradeKubernetes } from "./kubernetes_upgrade.ts";
export { findRemovedApiUses, type RemovedApiUse } from "./removed_apis.ts";
export * from "./portable.ts";
