export { managedByLabel, type Manifest } from "./manifests.ts";
