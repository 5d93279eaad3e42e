/** The part of this package that needs neither Deno nor Node, and so runs in a browser. */
export { applyNodeSettings } from "./node_settings.ts";
export { applyObject, applyObjects, deleteObject, isAbsent } from "./apply_objects.ts";
export { type ListObserver, objectsIn, parseManifestText } from "./manifest_text.ts";
export { readCloudRequest } from "./cloud_request.ts";
