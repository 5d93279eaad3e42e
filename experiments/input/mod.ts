/** The one reader of manifests and clusters. docs/input.md describes what it takes and what it assumes. */
export { type ClusterSource, readCluster } from "./cluster.ts";
export { complete } from "./completion/complete.ts";
export { accessFor, readFailure } from "./kubeconfig.ts";
export { readObjects, requireChartForValues } from "./sources.ts";
export type { Gap, Input, ManifestOptions } from "./types.ts";
export type { Assumption } from "../objects/assumption.ts";
export * from "./portable.ts";
export { unreadRulesOf } from "./unread_rules.ts";
