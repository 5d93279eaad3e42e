import { asRecord, type Json } from "../json_value.ts";
import { elementType, type FieldSchema, type FieldType, schemaOf } from "../schema.ts";

export interface Occurrence {
  readonly type: string;
  readonly path: string;
  readonly value: unknown;
}

/** Finds the values of some types in any object, and visits only the fields below which there can be one. */
export class TypeWalk {
  readonly #structures: ReadonlySet<string>;
  readonly #lists: ReadonlySet<string>;
  readonly #leadingFields = new Map<string, readonly FieldSchema[]>();

  /** @param lists types to return as whole lists @param skipped types whose fields are not searched */
  constructor(structures: Iterable<string>, lists: Iterable<string> = [], skipped: Iterable<string> = []) {
    this.#structures = new Set(structures);
    this.#lists = new Set(lists);
    for (const type of skipped) this.#leadingFields.set(type, []);
  }

  /** Returns all occurrences in `object`, parents before their children. */
  find(object: object, type: string): Occurrence[] {
    const found: Occurrence[] = [];
    for (const field of this.#fieldsOf(type)) this.#visit(field.type, (object as Json)[field.name], field.name, found);
    return found;
  }

  #visit(type: FieldType, value: unknown, path: string, found: Occurrence[]): void {
    if (value === undefined || value === null) return;
    if (type.kind === "list" && type.of.kind === "ref" && this.#lists.has(type.of.type)) {
      found.push({ type: type.of.type, path, value });
    } else if (type.kind === "list" || type.kind === "map") {
      for (const [key, item] of Object.entries(value)) this.#visit(type.of, item, `${path}[${key}]`, found);
    } else if (type.kind === "ref") {
      if (this.#structures.has(type.type)) found.push({ type: type.type, path, value });
      for (const { name, type: inner } of this.#fieldsOf(type.type)) {
        const child = asRecord(value)[name];
        if (child !== undefined) this.#visit(inner, child, `${path}.${name}`, found);
      }
    }
  }

  #fieldsOf(type: string): readonly FieldSchema[] {
    const cachedFields = this.#leadingFields.get(type);
    if (cachedFields !== undefined) return cachedFields;
    this.#leadingFields.set(type, []); // placeholder that stops recursive types such as JSONSchemaProps
    const fields = [...schemaOf(type).fields.values()].filter((field) => {
      const inner = elementType(field.type);
      return inner.kind === "ref" &&
        (this.#structures.has(inner.type) || this.#lists.has(inner.type) || this.#fieldsOf(inner.type).length > 0);
    });
    this.#leadingFields.set(type, fields);
    return fields;
  }
}
