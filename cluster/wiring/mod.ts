/** The functions that start each component from the spec, in a process or in the simulator. */
export { apiServerConfig } from "./apiserver.ts";
export { apiTransport, componentClient, instanceClient } from "./clients.ts";
export type { InstanceContext } from "./context.ts";
export { startControllerManagerInstance } from "./controller_manager.ts";
export { startFederationInstance } from "./federation.ts";
export { kubeletConfig } from "./kubelet.ts";
export { startMachinesInstance } from "./machines.ts";
export { startSchedulerInstance } from "./scheduler.ts";
export { explainScheduling, schedulerSettingsOf } from "./scheduling.ts";
export { connectToStore, isMemberRemovedError, startStoreInstance } from "./store.ts";
export { shutdownRequestsOf, simulatedFaultsOf } from "./faults.ts";
