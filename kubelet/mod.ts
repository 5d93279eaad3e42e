export { type HollowNodesConfig, startHollowNodes } from "./hollow_nodes.ts";
export { type KubeletConfig, type KubeletDeps, type KubeletTimers, startKubelet } from "./kubelet.ts";
export type { SharedRuntimeResources } from "./runtime/container/open.ts";
export type { Program } from "./runtime/process/images.ts";
export { parseThresholds } from "./core/eviction/thresholds.ts";
export type { CriConnectionSettings } from "./runtime/cri/runtime.ts";
export type { CopyImage } from "./image_puller.ts";
export type { ComponentState } from "./core/component_status.ts";
export type { ComponentSource, MirroredComponent } from "./static_pods/component_pods.ts";
export type { SimulatedFaults } from "./simulated_faults.ts";
export {
  probeKillOf,
  simulatedProbeKill,
  simulatedStartMs,
  simulatedStopMs,
  unknownPortOf,
  unlessInvalid,
} from "./core/simulation.ts";
export type { CrashTestServers } from "./volumes/disks.ts";
export { quantitiesOf } from "./core/node_size.ts";
export type { ShutdownPeriods, ShutdownRequests } from "./node_shutdown.ts";
