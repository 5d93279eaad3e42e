/** Configuration files: our own, and those of kind, k3d and kwokctl. */
export { DocumentError, type DocumentNode, readDocuments } from "./document.ts";
export { ConfigBuilder } from "./draft.ts";
export { controlPlaneRole, taintOfText } from "./node_fields.ts";
export { readSauropodConfig } from "./own_format.ts";
export { configErrorOf, readConfiguration } from "./read.ts";
export {
  ignoredField,
  list,
  mapReader,
  objectReader,
  oneOf,
  rangeReader,
  type Reader,
  scalarReader,
  text,
} from "./readers.ts";
export { ConfigReader, type FieldHandler, ignoreField } from "./reading.ts";
export { configJsonSchema, schemaOfField } from "./schema.ts";
export { effectiveValues, renderConfigView } from "./view.ts";
