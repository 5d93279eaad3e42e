/** Handles the store's options and health without importing the store itself. */
export { externalStorePki, type ExternalStoreRequest, readExternalStore } from "./external_store.ts";
export { memberProblems, problemPath } from "./member_problems.ts";
export { memberOptions, readStoreRequest, type StoreFlags } from "./store_options.ts";
