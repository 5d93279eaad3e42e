import type { KubeObject, ObjectMeta } from "../../api/meta.ts";
import { type CachedObject, parseCached } from "./cached.ts";

export interface ParsedObject {
  /** The object without its managedFields. All readers share it, so none may modify it. */
  readonly object: KubeObject;
  readonly managedFields: ObjectMeta["managedFields"];
}

/** The parsed form of cached objects, made once for all readers in the server's own process. */
export class ParsedObjects {
  readonly #known = new WeakMap<CachedObject, ParsedObject>();
  #expected: { readonly key: string; readonly revision: number; readonly parsed: ParsedObject } | undefined;

  of(source: CachedObject): ParsedObject {
    let parsed = this.#known.get(source);
    if (parsed === undefined) {
      const expected = this.#expected;
      const isExpected = expected?.revision === source.revision && expected.key === source.key;
      parsed = isExpected ? expected.parsed : parseWithoutManagedFields(source);
      this.#known.set(source, parsed);
    }
    return parsed;
  }

  /** Announces what the next write will store, so that it need not be parsed. */
  expect(key: string, revision: number, parsed: ParsedObject): void {
    this.#expected = { key, revision, parsed };
  }
}

export function parseWithoutManagedFields(source: Pick<CachedObject, "bytes">): ParsedObject {
  const object = parseCached(source);
  if (object.metadata?.managedFields === undefined) return { object, managedFields: undefined };
  const { managedFields, ...metadata } = object.metadata;
  return { object: { ...object, metadata }, managedFields };
}
