/** Configuration files: our own, and those of kind, k3d and kwokctl. */
export { DocumentError, readDocuments, type Tree } from "./document.ts";
export { controlPlaneRole } from "./node_fields.ts";
export { configErrorOf, readConfiguration } from "./read.ts";
export { between, fields, ignoredField, list, mapReader, oneOf, type Reader, text, value } from "./readers.ts";
export { ConfigReader, type Handler } from "./reading.ts";
export { schemaOf } from "./schema.ts";
export { effectiveValues, viewOf } from "./view.ts";
