/** The part of this package that needs neither Deno nor Node, and so runs in a browser. */
export { ConfigBuilder } from "./draft.ts";
export { configErrorOf } from "./config_error.ts";
export type { DocumentNode } from "../../../base/validation/document.ts";
export { DocumentError, readDocuments } from "./document.ts";
export { ConfigReader, type FieldHandler, ignoreField } from "../../../base/validation/reader.ts";
export { controlPlaneRole, taintOfText } from "./node_fields.ts";
