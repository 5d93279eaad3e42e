/** The hub of a federation: it propagates objects to member clusters by Karmada's policies (docs/federation.md). */
export type * from "./types.ts";
export * from "./resources.ts";
export type { FederationDeps } from "./context.ts";
export { credentialsNamespace } from "./core/names.ts";
export { placesNothing } from "./core/binding.ts";
export { credentialsOf, type Registration, registrationObjects } from "./core/registration.ts";
export { explain } from "./explain.ts";
export { startFederation } from "./federation.ts";
export { clusterIdOf, Inventory, type UnaccountedObject } from "./inventory.ts";
export { removeImports } from "./services/removal.ts";
