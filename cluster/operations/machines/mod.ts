/** Clusters of several machines: joining, the roster, and leaving. */
export { caCertHash } from "./authority_hash.ts";
export { finishJoin, freeMemberPort } from "./control_plane_join.ts";
export { signaturePrefix } from "./discovery.ts";
export {
  adoptRoster,
  askIfReplaced,
  changeSettings,
  controlPlaneAddresses,
  fetchOtherRosters,
  markRemoved,
  refreshRoster,
  withRoster,
} from "./follower.ts";
export { type JoinRequest, provisionJoiningMachine } from "./join.ts";
export {
  clusterInfoConfigMap,
  joinConfigMap,
  joinedMachineSpec,
  objectsForJoining,
  refreshJoinSettings,
  sharedSpec,
} from "./join_objects.ts";
export {
  applyConfiguration,
  machinesWithStaleKeys,
  readEncryptionConfig,
  sealEncryptionConfig,
} from "./key_distribution.ts";
export { connectToMachines, unreachableAfterStart, unreachableMachines } from "./pod_traffic.ts";
export { awaitPodCidr, clearJoinTimeout, makeNode, workerNumberOf } from "./node.ts";
export {
  faultToleranceText,
  type MachineRow,
  machineRows,
  readMachinesOverview,
  requireOthersStopped,
} from "./overview.ts";
export { addressProblem, hasUnpublishedAddress, ownAddressOf, withAddresses } from "./readdress.ts";
export { deregisterMachine, removeMachine, withdrawJoin } from "./removal.ts";
export { lockRestarts } from "./restart_lock.ts";
export {
  changeRoster,
  directClient,
  ensureRosterPublished,
  type PublishedRoster,
  readRoster,
} from "./roster_object.ts";
export { collectKeys, encryptKeys, isCertificateKey, sharedKeyObjects } from "./shared_keys.ts";
export { newToken, parseToken, secretName, tokenNamespace, tokenSecret, tokenText } from "./token.ts";
export { membershipOf, performStep, stepsToJoin, stepsToLeave } from "./member_steps.ts";
export { describeMtuLimit, findMtuLimit } from "./path_mtu.ts";
export { absentMachines } from "./absent_machines.ts";
export * from "./portable.ts";
