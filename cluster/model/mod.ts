/** The pure model of a cluster: its spec, and everything that is derived from it. */
export { type AddOn, addOns } from "./add_ons.ts";
export {
  apiServerPort,
  balancerUrl,
  bareNodesCidr,
  cgroupNameOf,
  clusterCidr,
  controlPlaneCidr,
  controlPlaneNumbers,
  dnsServiceAddress,
  firstStoreMembers,
  hasOtherMachines,
  hollowPodCidr,
  hostAddress,
  kubeletPort,
  kubernetesServiceAddress,
  loadBalancerCidr,
  maxStoreNumber,
  numberInName,
  podFacingHost,
  podPrefix,
  reservationPort,
  serviceCidr,
  simulatedRange,
  storeMembers,
  storeName,
  withKindNames,
  workerName,
  workerNumberOf,
  workerNumbers,
} from "./addresses.ts";
export {
  apiNames,
  balancerMetricsPort,
  certificateAuthorities,
  type CertificateDefinition,
  certificatesOf,
  type ComponentDefinition,
  type ComponentKind,
  componentKinds,
  components,
  definitionOf,
  electionLeases,
  entryOf,
  reservedPorts,
  startWaves,
  storeMetricsPort,
} from "./components.ts";
export { type ConfigurationRecord, decodeRecord, emptyRecord, encodeRecord } from "./configuration_record.ts";
export { engineFlags } from "./engine_flags.ts";
export { controllersOfMode, type EnvtestMode, envtestModes, modeVariable } from "./envtest_modes.ts";
export {
  type ClusterExtras,
  type Configuration,
  type ImageSource,
  type ManifestObject,
  type ManifestSource,
  type NodeSettings,
  noExtras,
  type Taint,
} from "./extras.ts";
export type { Flag, Flags, Parsed, Sources } from "./flag_types.ts";
export { hubControllers } from "./hub.ts";
export { type JoinedMachine, leavingAnnotation, vxlanAnnotation } from "./joined.ts";
export {
  caValidityDays,
  leafValidityDays,
  maxControlPlanes,
  maxHollowNodes,
  maxWorkers,
  renewalFraction,
} from "./limits.ts";
export { memoryCheckMs, type MemoryGrowth, MemoryHistory } from "./memory_growth.ts";
export { portBlockSize } from "./port_block.ts";
export { isReady } from "./ready.ts";
export { alignNodes, defaultOrigin, resolve, type ResolvedSettings, settingsByName } from "./resolve_flags.ts";
export {
  firstMemberPort,
  isNewer,
  type MachineRoster,
  otherMachines,
  ownMachine,
  portsOf,
  publishedMember,
  recoveredRoster,
  rosterFormat,
  type RosterMachine,
  type RosterMember,
  serverOf,
  withAddressChanges,
  withMachine,
  withRetired,
} from "./roster.ts";
export {
  hasCniNetwork,
  hasOwnPodNetwork,
  hasPodNetwork,
  runtimeOf,
  runtimes,
  runtimesWhere,
  type WorkerRuntime,
  workerRuntimes,
} from "./runtimes.ts";
export {
  type BackupSchedule,
  type CloudSpec,
  type ClusterSettings,
  type ClusterSpec,
  type ExternalStore,
  isHub,
  isPortable,
  isRootless,
  isWorkerOnly,
  type PortMapping,
  type ProxyMode,
  settingsOf,
  type StoreBug,
  storeBugs,
  withSettings,
} from "./spec.ts";
export type { ApiServerOptions, StoredOptions, StoreOptions } from "./stored_options.ts";
export {
  areStandbysDue,
  awaitsFirstStart,
  dueToStart,
  initialState,
  type InstanceState,
  isStandby,
  needsRestart,
  reconcile,
  recordExit,
  recordInherited,
  recordReport,
  recordStart,
  removedExitCode,
  type Report,
  type RestartMode,
  standbyDelayMs,
  standbyPatienceMs,
  stopBatches,
  stopGraceMs,
} from "./supervision.ts";
export { alignsRequests, type ClusterTimers, hollowSlowdownFactor, type TimerProfile, timersOf } from "./timers.ts";
export {
  apiServerUrls,
  gatewayUrl,
  hasControlPlane,
  type Instance,
  instancesOf,
  instancesOfKind,
  localMemberAddresses,
  numberedInstance,
  processesOf,
  raftMemberOf,
  raftMembersOf,
  storeClientAddresses,
  tcpEndpoint,
  topologyOf,
  type Worker,
  workerOf,
  workersOf,
} from "./topology.ts";
export {
  commonKubeletSettings,
  maxPodsLimit,
  needsOwnRoot,
  type NodeMount,
  optionsOfWorker,
  reservationProblem,
  type WorkerOptions,
} from "./worker_options.ts";
export { hostEndOf, MappedPorts, maxMappings } from "./mapped_ports.ts";
