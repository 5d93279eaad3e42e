/** The part of this package that needs neither Deno nor Node, and so runs in a browser. */
export {
  installStagedData,
  memberDirectory,
  memberLog,
  storeIdOf,
  watermarkConfigOf,
  watermarkPath,
} from "./store_data.ts";
export { storeClientConfig } from "./store_access.ts";
