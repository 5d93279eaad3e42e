/** Configuration files: our own, and those of kind, k3d and kwokctl. */
export { readSauropodConfig } from "./own_format.ts";
export { readConfiguration } from "./read.ts";
export { configJsonSchema, schemaOfField } from "./schema.ts";
export { effectiveValues, renderConfigView } from "./view.ts";
export * from "./portable.ts";
