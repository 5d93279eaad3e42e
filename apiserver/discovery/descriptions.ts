import { findSchema } from "../../api/schema.ts";
import { asRecord, isRecord, type Json } from "../../api/json_value.ts";

/** Returns a class's TypeScript declaration from the types package, or undefined if it is not installed. */
export type DeclarationOf = (className: string) => string | undefined;

/** Stands in for every declaration while the types package is missing. */
export const placeholderDeclaration = `/**
 * The descriptions have not been downloaded yet. Sauropod fetches them from npm whenever a cluster starts.
 */
export declare class Placeholder {}`;

/** Adds descriptions in place from the pinned types package, because this repository has none of upstream's text. */
export function addSchemaDescriptions(type: string, schema: Json, declarationOf: DeclarationOf): Json {
  const className = findSchema(type)?.className;
  const declaration = className === undefined ? undefined : declarationOf(className);
  if (declaration === undefined) return schema;
  const comments = readComments(declaration);
  if (comments.type !== "") schema["description"] = comments.type;
  for (const [name, property] of Object.entries(asRecord(schema["properties"]))) {
    const text = comments.fields.get(name);
    if (text !== undefined && isRecord(property)) property["description"] = text;
  }
  return schema;
}

interface Comments {
  readonly type: string;
  readonly fields: ReadonlyMap<string, string>;
}

/** Extracts the doc comments of the class and its properties from a generated declaration. */
export function readComments(declaration: string): Comments {
  const start = declaration.indexOf("export declare class");
  const above = declaration.slice(0, Math.max(start, 0));
  const fields = new Map<string, string>();
  for (
    const match of declaration.slice(Math.max(start, 0)).matchAll(/\/\*\*((?:(?!\*\/)[\s\S])*)\*\/\s*'([^']+)'\??:/g)
  ) {
    fields.set(match[2] as string, commentText(match[1] as string));
  }
  const last = above.lastIndexOf("/**");
  const type = last < 0 || above.includes("import", last) ? "" : commentText(above.slice(last + 3).replace("*/", ""));
  return { type, fields };
}

function commentText(comment: string): string {
  return comment.split("\n").map((line) => line.replace(/^\s*\*? ?/, "").trimEnd()).join("\n").trim()
    .replace(/\\(['"])/g, "$1");
}
