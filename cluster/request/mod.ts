/** Turns flags, configuration files and the options of programs into the request for a new cluster. */
export {
  type NamedConfiguration,
  readConfigurationFile,
  resolveConfiguration,
  type ResolvedConfiguration,
  upRequestOf,
} from "./configuration.ts";
export type { ClusterOptions } from "./cluster_options.ts";
export { type LiveCluster, startLiveCluster } from "./live_cluster.ts";
