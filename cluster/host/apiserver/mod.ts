/** The apiserver's options and encryption keys. This package loads the whole apiserver. */
export { configPaths, configProblems, type OptionsWithFiles, readApiServerUpFlags } from "./api_server_options.ts";
export {
  canDecryptCurrent,
  parseEncryptionRules,
  withoutOldKeys,
  withReadKey,
  withWriteKey,
} from "./encryption_keys.ts";
export { loadStoredCodec } from "./stored_values.ts";
