/** The options of a new cluster, and the parsers of their values. */
export { clusterOptions, type OptionValues, storedOptions } from "./options.ts";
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
  parseObjectName,
  parseWholeNumber,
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
