/** The pure model of a cluster: its spec, and everything that is derived from it. */
export { type AddOn, addOns, hasDns } from "./add_ons.ts";
export {
  apiServerHost,
  apiServerPort,
  balancerUrl,
  cgroupNameOf,
  clusterCidr,
  controlPlaneCidr,
  controlPlaneNumbers,
  dnsServiceAddress,
  hasOtherMachines,
  hollowPodCidr,
  hostAddress,
  initialMemberNumbers,
  kubeletPort,
  kubernetesServiceAddress,
  loadBalancerCidr,
  maxStoreNumber,
  nodeOfPod,
  podFacingHost,
  podPrefix,
  probeSourceAddress,
  serviceCidr,
  simulatedRange,
  storeMemberName,
  storeMembers,
  subnetReservationPort,
  trailingNumber,
  userNodesPodCidr,
  withKindWorkerNames,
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
  electedKinds,
  entryModuleName,
  isInstanceName,
  ownSchedulerLease,
  reservedPorts,
  startupPhases,
  storeMetricsPort,
} from "./components.ts";
export { type ConfigurationRecord, decodeRecord, emptyRecord, encodeRecord } from "./configuration_record.ts";
export { pauseFileOf, pauseFlushMs, pausesEnvVar } from "./pause_files.ts";
export { cliEngineFlags, engineFlags } from "./engine_flags.ts";
export {
  controllersOfMode,
  type EnvtestMode,
  envtestModeEnvVar,
  envtestModes,
  envtestVersionEnvVar,
} from "./envtest_modes.ts";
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
export type { Flag, Flags, FlagSources, ParsedValue } from "./flag_types.ts";
export { hubControllers } from "./hub.ts";
export {
  joinedAtAnnotation,
  type JoinedMachine,
  joinTimeoutAnnotation,
  leavingAnnotation,
  reflectorAnnotation,
  vxlanAnnotation,
} from "./joined.ts";
export {
  caValidityDays,
  leafValidityDays,
  maxControlPlanes,
  maxHollowNodes,
  maxWorkers,
  renewalFraction,
} from "./limits.ts";
export { memoryCheckIntervalMs, type MemoryGrowth, MemoryHistory } from "./memory_growth.ts";
export { memberDetail, type MemberProgress, memberRole, parseMemberDetail } from "./member_detail.ts";
export { portBlockSize } from "./port_block.ts";
export { isReady } from "./ready.ts";
export {
  defaultOrigin,
  resizeNodeList,
  type ResolvedSettings,
  resolveSettings,
  settingsByNodeName,
} from "./resolve_flags.ts";
export {
  apiAddressOf,
  firstMemberPort,
  isNewer,
  type MachineRoster,
  otherMachines,
  ownMachine,
  portsOf,
  recoveredRoster,
  rosterFormat,
  type RosterMachine,
  type RosterMember,
  storeMembershipEntry,
  withAddressChanges,
  withMachine,
  withRetiredMembers,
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
  type ClusterSpec,
  type ExternalStore,
  injectableStoreBugs,
  type InjectedStoreBug,
  isHub,
  isPortable,
  isRootless,
  isWorkerOnly,
  needsVersionSupport,
  type PortMapping,
  type ProxyMode,
  type SharedClusterSettings,
  sharedSettingsOf,
  withRequiredFormat,
  withSharedSettings,
} from "./spec.ts";
export { type ApiServerOptions, type StoredOptions, storedOptionScopes, type StoreOptions } from "./stored_options.ts";
export {
  areStandbysDue,
  awaitsFirstStart,
  diffInstances,
  initialState,
  instancesDueToStart,
  type InstanceState,
  isStandby,
  memberRemovedExitCode,
  needsRestart,
  type ReadinessReport,
  recordExit,
  recordInheritedProcess,
  recordReadinessReport,
  recordStart,
  type RestartMode,
  shutdownBatches,
  standbyDelayMs,
  standbyTimeoutMs,
  stopGraceMs,
} from "./supervision.ts";
export { systemPodsOf } from "./system_pods.ts";
export { controlPlaneRole, controlPlaneWorkersAmong, controlPlaneWorkersOf } from "./control_plane_workers.ts";
export { clientRateLimitNames, clientRateLimitOf } from "./client_rate_limits.ts";
export {
  fitTimersSafely,
  heartbeatHedgeMs,
  longestElectionMs,
  outageBackoffMs,
  timerWarnings,
} from "./derived_timers.ts";
export {
  readTimer,
  type TimerName,
  timerNames,
  timerOverrideOf,
  timerProblem,
  timerRangeProblem,
} from "./named_timers.ts";
export {
  alignsPeriodicRequests,
  type ClusterTimers,
  hollowSlowdownFactor,
  type TimerProfile,
  timersOf,
} from "./timers.ts";
export {
  apiServerUrls,
  etcdGatewayUrl,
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
  needsPrivateNodeRoot,
  type NodeMount,
  optionsOfWorker,
  overriddenCapacity,
  reservationProblem,
  resourcesOf,
  type WorkerOptions,
} from "./worker_options.ts";
export {
  commonHollowShape,
  defaultHollowSize,
  effectiveHollowShapes,
  type HollowShapes,
  hollowShapesOf,
  isShapeField,
  type NodeShape,
  ownHollowShapes,
  withHollowNodes,
} from "./hollow_shapes.ts";
export { hostEndOf, maxMappings, PortConflictDetector } from "./mapped_ports.ts";
export { deprecatedZoneLabel, maxZones, zoneAt, zoneLabel, zoneLabelsAt, zoneOfLabels } from "./zones.ts";
