import { getPath, text } from "../../api/json_value.ts";
import type { KubeObject, ObjectMeta } from "../../api/meta.ts";
import {
  type CachedObject,
  cacheEntryFromBytes,
  parseCached,
  storedBytes,
  type StoredResource,
} from "../watchcache/cached.ts";

export interface ParsedObject {
  /** The object without its managedFields. All readers share it, so none may modify it. */
  readonly object: KubeObject;
  readonly managedFields: ObjectMeta["managedFields"];
}

/** The parsed form of cached objects, made once for all readers in the server's own process. */
export class ParsedObjects {
  readonly #known = new WeakMap<CachedObject, ParsedObject>();

  of(source: CachedObject): ParsedObject {
    return source instanceof UnencodedEntry
      ? source
      : this.#known.getOrInsertComputed(source, parseWithoutManagedFields);
  }
}

export function parseWithoutManagedFields(source: Pick<CachedObject, "bytes">): ParsedObject {
  const object = parseCached(source);
  if (object.metadata?.managedFields === undefined) return { object, managedFields: undefined };
  const { managedFields, ...metadata } = object.metadata;
  return { object: { ...object, metadata }, managedFields };
}

/** A cache entry that is made from an object, and encoded only if someone asks for its bytes. */
export class UnencodedEntry implements CachedObject, ParsedObject {
  readonly key: string;
  readonly namespace: string;
  readonly name: string;
  readonly revision: number;
  readonly object: KubeObject;
  readonly managedFields: ObjectMeta["managedFields"];
  readonly #resource: StoredResource;
  #encoded: CachedObject | undefined;

  /** @param previous the entry that this one replaces */
  constructor(resource: StoredResource, previous: CachedObject, revision: number, parsed: ParsedObject) {
    this.#resource = resource;
    this.key = previous.key;
    this.namespace = previous.namespace;
    this.name = previous.name;
    this.revision = revision;
    this.object = parsed.object;
    this.managedFields = parsed.managedFields;
  }

  get bytes(): Uint8Array<ArrayBuffer> {
    const resource = this.#resource;
    return (this.#encoded ??= cacheEntryFromBytes(
      resource,
      this.key,
      storedBytes(resource, this.parsed),
      this.revision,
    )).bytes;
  }

  get parsed(): Readonly<KubeObject> {
    const { object, managedFields } = this;
    return managedFields === undefined ? object : { ...object, metadata: { ...object.metadata, managedFields } };
  }

  get labels(): Readonly<Record<string, string>> {
    return this.object.metadata?.labels ?? {};
  }

  get fields(): Readonly<Record<string, string>> {
    return this.#resource.fields(this.object);
  }

  get nodeName(): string {
    return text(getPath(this.object, "spec", "nodeName"));
  }

  get phase(): string {
    return text(getPath(this.object, "status", "phase"));
  }
}
