/** Creating, resuming and removing clusters. */
export { filesAt, readManifests } from "./bootstrap.ts";
export * from "./bring_up.ts";
export * from "./exchange.ts";
export { requireMembership } from "./membership.ts";
export {
  checkListenAddress,
  checkNodeCounts,
  checkRequest,
  checkShape,
  findCriAddress,
  type UpRequest,
} from "./provision.ts";
export { type BringUpOptions, isLastingProblem, type Progress } from "./wait_ready.ts";
export * from "./portable.ts";
export { type ImageName, requestImageNames, setImageNames } from "./image_names.ts";
