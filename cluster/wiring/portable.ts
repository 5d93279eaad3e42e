/** The part of this package that needs neither Deno nor Node, and so runs in a browser. */
export { apiServerConfig } from "./apiserver.ts";
export { apiTransport, componentClient, instanceClient } from "./clients.ts";
export { connectToStore, isMemberRemovedError, startStoreInstance } from "./store.ts";
export { kubeletClients, kubeletConfig } from "./kubelet.ts";
export { shutdownRequestsOf, simulatedFaultsOf } from "./faults.ts";
export { startCloudInstance } from "./cloud.ts";
export { startControllerManagerInstance } from "./controller_manager.ts";
export { startFederationInstance } from "./federation.ts";
export { startMachinesInstance } from "./machines.ts";
export { startSchedulerInstance } from "./scheduler.ts";
