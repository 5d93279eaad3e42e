/** Connections to the store's members, and their data directories. This package loads the whole store. */
export { storeAccess } from "./store_access.ts";
export { installStaged, memberDirectory, reseedStore, storeIdOf, watermarkOf, watermarkPath } from "./store_data.ts";
