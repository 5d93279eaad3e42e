/** The part of this package that needs neither Deno nor Node, and so runs in a browser. */
export { ConfigBuilder } from "./draft.ts";
export { configErrorOf } from "./config_error.ts";
export { DocumentError, type DocumentNode, readDocuments } from "./document.ts";
export { ConfigReader, type FieldHandler, ignoreField } from "./reading.ts";
export { controlPlaneRole, taintOfText } from "./node_fields.ts";
