/** Setting up a federation's hub and members. */
export { leaveMember } from "./departure.ts";
export { ownMembersOf } from "./hub_state.ts";
export { federationKubeconfig, writeFederationKubeconfig } from "./kubeconfig.ts";
export { federationDown, type FederationRequest, federationUp } from "./lifecycle.ts";
export { connect, listMembers, nameOf, readCredentials, readyCondition, requireMember, withHub } from "./members.ts";
export { joinMember } from "./membership.ts";
