/** The options of a new cluster, and the parsers of their values. */
export {
  apiServerOptionNames,
  checkDependencies,
  checkScheduler,
  checkTimersAndZones,
  clusterOptions,
  type Option,
  type OptionValues,
  requireScheduler,
  storedOptions,
  storeOptionNames,
  storeOptions,
} from "./options.ts";
export { type ProgramOptions, readProgramOptions, storedOptionShapes } from "./program_options.ts";
export { configurableFlags, defaultValues, nameFlag, outputFlag, type UpFlags, waitFlag } from "./up_flags.ts";
export {
  duration,
  formatCpus,
  formatMemory,
  image,
  mount,
  names,
  nodePath,
  parseAddOnNames,
  parseBoundedCount,
  parseChoice,
  parseCpuMillis,
  parseFeatureGates,
  parseFlagValue,
  parseFraction,
  parseHostNames,
  parseMemoryBytes,
  parseNodeResources,
  parseObjectName,
  parsePodCount,
  parseTimerOverrides,
  parseWholeNumber,
  parseZone,
  path,
  port,
  textType,
  valueTypes,
} from "./value_types.ts";
export {
  nearestVersion,
  parseKubernetesVersion,
  parseKubernetesVersions,
  versionNamedBy,
  versionRangeText,
} from "./kubernetes_version.ts";
export { loopback, parseListenAddress, parsePortMappings, parseProtocol } from "./port_mappings.ts";
export { resolveVersionSettings } from "./version_settings.ts";
