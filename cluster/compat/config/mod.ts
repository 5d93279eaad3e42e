/** Configuration files: our own, and those of kind, k3d and kwokctl. */
export { DocumentError, readDocuments, type Tree } from "./document.ts";
export { controlPlaneRole } from "./node_fields.ts";
export { readConfiguration, refusalOf } from "./read.ts";
export { between, fields, list, oneOf, type Reader, said, text, then, value } from "./readers.ts";
export { type Handler, Reading } from "./reading.ts";
export { schemaOf } from "./schema.ts";
export { shownValues, viewOf } from "./view.ts";
