/** The options of a new cluster, and the parsers of their values. */
export { type ProgramOptions, readProgramOptions, storedOptionShapes } from "./program_options.ts";
export { configurableFlags, defaultValues, nameFlag, outputFlag, type UpFlags, waitFlag } from "./up_flags.ts";
export {
  nearestVersion,
  parseKubernetesVersion,
  parseKubernetesVersions,
  versionNamedBy,
  versionRangeText,
} from "./kubernetes_version.ts";
export * from "./portable.ts";
