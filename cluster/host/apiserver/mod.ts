/** The apiserver's options and encryption keys. This package loads the whole apiserver. */
export { type ApiServerRequest, configPaths, readApiServerRequest, type ReadOptions } from "./api_server_options.ts";
export { canDecryptCurrent, rulesOf, withoutOldKeys, withReadKey, withWriteKey } from "./encryption_keys.ts";
