/** Clusters of several machines: joining, the roster, and leaving. */
export { authorityHash } from "./authority_hash.ts";
export { finishJoin, freeMemberPort } from "./control_plane_join.ts";
export { type PodRoutes, startMachineController } from "./controller.ts";
export { signaturePrefix } from "./discovery.ts";
export { adoptRoster, changeSettings, refreshRoster } from "./follower.ts";
export { type JoinRequest, provisionJoined } from "./join.ts";
export { clusterInfo, joinConfig, joinedSpec, joinObjects, sharedSpec } from "./join_objects.ts";
export { applyConfiguration, machinesBehind, readConfiguration, seal } from "./key_distribution.ts";
export { runMembershipController } from "./membership_controller.ts";
export { awaitPodCidr, makeNode, workerNumberOf } from "./node.ts";
export { faultToleranceText, type MachineRow, machineRows, readOverview, requireOthersStopped } from "./overview.ts";
export { addressProblem, isPublishing, ownAddressOf, withAddresses } from "./readdress.ts";
export { deregisterMachine, removeMachine } from "./removal.ts";
export { lockRestarts } from "./restart_lock.ts";
export { changeRoster, type PublishedRoster, publishedRoster, readRoster } from "./roster_object.ts";
export { collectKeys, encryptKeys, isCertificateKey, keyObjects } from "./shared_keys.ts";
export { newToken, parseToken, secretName, tokenNamespace, tokenSecret, tokenText } from "./token.ts";
export { holdVirtualIp, type VirtualIp } from "./virtual_ip.ts";
