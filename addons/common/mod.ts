export { managedByLabel, type Manifest } from "./manifests.ts";
export type { ExtensionOptions } from "./extension_server.ts";
