/** The layout and state of a cluster's directory, its spec file, and the program that its processes run. */
export { EntryFileResolver, lockEnvtestBundle, makeBundle } from "./bundle.ts";
export { esbuildArgs } from "./bundler.ts";
export * from "./federation_names.ts";
export { dataDirectory, ensureHome, homeDirectory, imageDirectory, requireWritable } from "./home.ts";
export { ownBundle } from "./own_bundle.ts";
export { ownVersion } from "./own_version.ts";
export * from "./program.ts";
export { removeRevisionLeftovers, revisionFile } from "./revision_file.ts";
export { declaredVersion } from "./sources.ts";
export {
  changeSpec,
  checkClusterName,
  clusterNames,
  incompleteHint,
  isClusterName,
  parseSpec,
  readOwnSpec,
  readSpec,
  requireKnownFields,
  requireSpec,
  writeSpec,
} from "./spec_file.ts";
export { requestFieldShapes, workerOptionsShape } from "./spec_shape.ts";
export {
  type BootstrapConfig,
  clusterDirectories,
  directoryState,
  foreignDirectoryError,
  type HostResourceClaims,
  lockLifecycle,
  markerFiles,
  readCreationProgress,
  requireUnusedName,
  writeCreationProgress,
} from "./state.ts";
export {
  commandInThisHome,
  departures,
  describeUnfinished,
  forgetUnfinished,
  listUnfinished,
  ownArguments,
  recordUnfinished,
  type UnfinishedCommand,
  withUnfinishedRecord,
} from "./unfinished.ts";
export { fetchApiTypings, fetchApiTypingsInBackground, packagedTypings } from "./api_typings.ts";
export * from "./portable.ts";
