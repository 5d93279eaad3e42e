/** The one reader of manifests and clusters. docs/input.md describes what it takes and what it assumes. */
export { type ClusterSource, readCluster } from "./cluster.ts";
export { complete } from "./complete.ts";
export { accessFor, readFailure } from "./kubeconfig.ts";
export { readObjects, requireChartForValues } from "./sources.ts";
export type { Assumption, Gap, Input, ManifestOptions } from "./types.ts";
export * from "./portable.ts";
