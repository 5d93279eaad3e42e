/** The layout and state of a cluster's directory, its spec file, and the program that its processes run. */
export { EntryFiles, holdEnvtestBundle, makeBundle } from "./bundle.ts";
export * from "./federation_names.ts";
export { dataDirectory, ensureHome, homeDirectory, imageDirectory, layout, requireWritable } from "./home.ts";
export { ownBundle } from "./own_bundle.ts";
export { ownVersion } from "./own_version.ts";
export * from "./program.ts";
export { declaredVersion } from "./sources.ts";
export {
  changeSpec,
  checkName,
  clusterNames,
  isClusterName,
  parseSpec,
  readOwnSpec,
  readSpec,
  requireSpec,
  writeSpec,
} from "./spec_file.ts";
export {
  type Bootstrap,
  type Claims,
  clusterDirectories,
  directoryState,
  foreignDirectory,
  lockLifecycle,
  markers,
  readCreation,
  requireUnusedName,
  writeCreation,
} from "./state.ts";
