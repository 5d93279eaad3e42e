/** Runs a whole cluster, with the real components, in one isolate on virtual time. */
export {
  type ChaosTarget,
  type SimChaos,
  type SimClock,
  type SimCluster,
  type SimOptions,
  startSimCluster,
} from "./sim_cluster.ts";
export type { Within } from "./lifecycle.ts";
export { type SimFederation, type SimFederationOptions, startSimFederation } from "./sim_federation.ts";
export type { Duration } from "./duration.ts";
export type { SimKind, SimMachine } from "./process.ts";
export type { Manifest } from "./manifests.ts";
