/** Handles the store's options and health without importing the store itself. */
export { externalStorePki, type ExternalStoreRequest, readExternalStore } from "./external_store.ts";
export { memberProblems, problemFilePath } from "./member_problems.ts";
export { memberOptions, parseStoreFlags, type StoreFlags } from "./store_options.ts";
