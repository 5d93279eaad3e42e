/** Connections to the store's members, and their data directories. This package loads the whole store. */
export { storeClientConfig } from "./store_access.ts";
export {
  installStagedData,
  memberDirectory,
  memberLog,
  reseedStore,
  storeIdOf,
  watermarkConfigOf,
  watermarkPath,
} from "./store_data.ts";
