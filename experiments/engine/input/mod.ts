/** The one reader of manifests and clusters. docs/input.md describes what it takes and what it assumes. */
export { type ClusterSource, readCluster } from "./cluster.ts";
export { complete } from "./complete.ts";
export { accessFor, listAll, listCluster } from "./live_cluster.ts";
export { readObjects } from "./manifests.ts";
export { nameOf, namespaceOf, objectText, placeOf } from "./objects.ts";
export { dumpText } from "./redact.ts";
export { standardInput } from "./sources.ts";
export type { Assumption, Input } from "./types.ts";
