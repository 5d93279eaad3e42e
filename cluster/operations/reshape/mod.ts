/** Changes to an existing cluster: its nodes, members and addresses, its recovery and its upgrade. */
export { changeAddresses } from "./addresses.ts";
export { disarmNoSpaceAlarms } from "./alarms.ts";
export { drain } from "./drain.ts";
export { scaleControlPlanes } from "./control_planes.ts";
export {
  addMember,
  type JoinOptions,
  listMembers,
  promoteMember,
  removeMember,
  replaceMember,
  withoutMember,
  withStore,
} from "./members.ts";
export { addWorkers, drainNodes, freeWorkerNumbers, removeWorkers, scaleHollowNodes, scaleWorkers } from "./nodes.ts";
export { readNewestStoreLog, recoverStore } from "./recover.ts";
export {
  applySpecChange,
  reconfigureCluster,
  type ReconfigureContext,
  waitFor,
  withReconfigureLock,
} from "./reshaping.ts";
export { reserveRevision } from "./revision.ts";
export { configureSchedulers } from "./schedulers.ts";
export { convertToMultiMachine, replaceRosterMember } from "./several_machines.ts";
export { replaceComponents, rollAddOns, upgrade } from "./upgrade.ts";
export { addMappings, mappingFailures, removeMappings } from "./ports.ts";
export { checkVersionSkew, checkVersionStep, upgradeKubernetes } from "./kubernetes_upgrade.ts";
export { findRemovedApiUses, type RemovedApiUse } from "./removed_apis.ts";
