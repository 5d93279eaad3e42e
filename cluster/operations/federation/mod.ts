/** Setting up a federation's hub and members. */
export { unregisterMember } from "./departure.ts";
export { managedMembersOf } from "./hub_state.ts";
export { federationKubeconfig, writeFederationKubeconfig } from "./kubeconfig.ts";
export { federationDown, type FederationRequest, federationUp } from "./lifecycle.ts";
export {
  connect,
  listMembers,
  nameOf,
  readCredentials,
  readyCondition,
  requireMember,
  withHubClient,
} from "./members.ts";
export { registerMember } from "./membership.ts";
