/** The options and the health of the store, which need none of its code. */
export { externalStorePki, type ExternalStoreRequest, readExternalStore } from "./external_store.ts";
export { memberProblems, problemPath } from "./member_problems.ts";
export { memberOptions, readStoreRequest, type StoreRequest } from "./store_options.ts";
