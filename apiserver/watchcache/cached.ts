import { type BytePool, shortLivedPool } from "../../base/byte_pool.ts";
import { concatBytes, utf8 } from "../../base/bytes.ts";
import { peek, peekText } from "../../base/json_peek.ts";
import type { KubeObject } from "../../api/meta.ts";
import type { ResourceInfo } from "../../api/resources.ts";
import {
  encodeForStorage,
  isCanonical,
  parseObject,
  replaceSplicedRevision,
  spliceRevision,
  storedJsonPrefix,
} from "./splice.ts";
import type { Features } from "../../api/versions/mod.ts";

/** Describes a resource's storage location and selectable fields for the watch cache. */
export interface StoredResource {
  readonly info: ResourceInfo;
  /** The key prefix with its trailing slash, such as `/registry/pods/`. */
  readonly prefix: string;
  readonly head: Uint8Array;
  /** Field selector keys and their values, besides metadata.name and metadata.namespace. */
  readonly fields: (object: KubeObject) => Readonly<Record<string, string>>;
  readonly form?: StorageMapping;
  /** Set for built-in kinds, whose JSON depends on the version of Kubernetes. */
  readonly features?: Features;
}

/** Maps stored to served objects, for custom resources (versions, pruning, defaults) and kinds stored as another. */
export interface StorageMapping {
  readonly info: ResourceInfo;
  /** Converts a stored object, possibly in place. Objects that need `conversion` are returned unchanged. */
  read(stored: KubeObject): KubeObject;
  /** Returns the stored form without modifying `served`. If undefined, only the apiVersion differs. */
  write?(served: KubeObject): KubeObject;
  /** Set if some versions need a conversion webhook. */
  readonly conversion?: Conversion;
}

/** Converts between stored and served versions through a webhook. Any method may throw ApiError. */
export interface Conversion {
  isForeign(stored: KubeObject): boolean;
  value(stored: KubeObject): Promise<KubeObject>;
  atRest(resource: StoredResource, served: KubeObject): Promise<Uint8Array>;
  /** Returns cached objects in the served version, in the same order. */
  objects(resource: StoredResource, objects: readonly CachedObject[]): Promise<CachedObject[]>;
}

export function storedResource(
  info: ResourceInfo,
  prefix: string,
  fields: StoredResource["fields"],
  form?: StorageMapping,
): StoredResource {
  return { info, prefix, head: storedJsonPrefix(info), fields, ...(form === undefined ? {} : { form }) };
}

/** Decodes stored bytes into the served object, without a resourceVersion. */
export function decodeStoredObject(resource: Pick<StoredResource, "form">, stored: Uint8Array): KubeObject {
  const object = parseObject(stored) as KubeObject;
  return resource.form === undefined ? object : resource.form.read(object);
}

export function storedBytes(
  resource: Pick<StoredResource, "info" | "form" | "features">,
  object: KubeObject,
): Uint8Array {
  const { info, form, features } = resource;
  return encodeForStorage(form?.info ?? info, form?.write?.(object) ?? object, features);
}

function servedBytes(
  resource: Omit<StoredResource, "fields" | "prefix">,
  stored: Uint8Array,
  revision: number,
  pool?: BytePool,
): Uint8Array<ArrayBuffer> {
  const { info, head, form } = resource;
  const bytes = form === undefined ? stored : encodeForStorage(info, decodeStoredObject(resource, stored));
  return spliceRevision(info, head, bytes, revision, pool);
}

/** Like `servedBytes`, but for a single response, and calling the conversion webhook if needed. */
export function convertedBytes(
  resource: StoredResource,
  stored: Uint8Array,
  revision: number,
): Uint8Array<ArrayBuffer> | Promise<Uint8Array<ArrayBuffer>> {
  const conversion = resource.form?.conversion;
  if (conversion === undefined) return servedBytes(resource, stored, revision, shortLivedPool);
  return conversion.value(decodeStoredObject(resource, stored)).then((object) =>
    spliceRevision(resource.info, resource.head, encodeForStorage(resource.info, object), revision)
  );
}

/** One object at one revision: its bytes, and the few fields that selectors need. Immutable. */
export interface CachedObject {
  readonly key: string;
  readonly namespace: string;
  readonly name: string;
  readonly revision: number;
  /** JSON with resourceVersion. */
  readonly bytes: Uint8Array<ArrayBuffer>;
  /** Whether `bytes` are in another stored version and still need a {@linkcode Conversion}. */
  readonly foreign?: boolean;
  readonly labels: Readonly<Record<string, string>>;
  readonly fields: Readonly<Record<string, string>>;
  /** `spec.nodeName`, read without a full parse because every pod event is routed by it. */
  readonly nodeName: string;
  /** `status.phase`, read without a full parse because schedulers select on it. */
  readonly phase: string;
  /**
   * The parsed object, cached on first access. Use it only for few, frequently read objects such as Namespaces.
   * {@linkcode parseCached} returns a mutable copy.
   */
  readonly parsed: Readonly<KubeObject>;
}

const nodeNamePath = ["spec", "nodeName"];
const phasePath = ["status", "phase"];
const labelsPath = ["metadata", "labels"];
const noLabels: Readonly<Record<string, string>> = Object.freeze({});

/** Extracts each field on first use: parsing is an event's main cost, and most objects are selected only by name. */
class LazyObject implements CachedObject {
  readonly key: string;
  readonly namespace: string;
  readonly name: string;
  readonly revision: number;
  readonly foreign: boolean;
  readonly #resource: StoredResource;
  #bytes: Uint8Array<ArrayBuffer> | (() => Uint8Array<ArrayBuffer>);
  #labels: CachedObject["labels"] | null = null;
  #fields: CachedObject["fields"] | null = null;
  #phase: string | null = null;
  #nodeName: string | null = null;
  #parsed: Readonly<KubeObject> | null = null;

  constructor(
    resource: StoredResource,
    key: string,
    revision: number,
    bytes: Uint8Array<ArrayBuffer> | (() => Uint8Array<ArrayBuffer>),
    foreign = false,
  ) {
    const rest = key.slice(resource.prefix.length);
    const slash = resource.info.namespaced ? rest.indexOf("/") : -1;
    this.key = key;
    this.namespace = slash < 0 ? "" : rest.slice(0, slash);
    this.name = rest.slice(slash + 1);
    this.revision = revision;
    this.#bytes = bytes;
    this.foreign = foreign;
    this.#resource = resource;
  }

  get bytes(): Uint8Array<ArrayBuffer> {
    if (typeof this.#bytes === "function") this.#bytes = this.#bytes();
    return this.#bytes;
  }

  get labels(): Readonly<Record<string, string>> {
    return this.#labels ??= peek(this.bytes, labelsPath) as CachedObject["labels"] | undefined ?? noLabels;
  }

  get fields(): Readonly<Record<string, string>> {
    return this.#fields ??= this.#resource.fields(parseCached(this));
  }

  get nodeName(): string {
    return this.#nodeName ??= this.#field(nodeNamePath);
  }

  get phase(): string {
    return this.#phase ??= this.#field(phasePath);
  }

  get parsed(): Readonly<KubeObject> {
    return this.#parsed ??= parseCached(this);
  }

  #field(path: readonly string[]): string {
    return this.#resource.form === undefined ? peekText(this.bytes, path) : this.fields[path.join(".")] ?? "";
  }
}

/** Creates a cache entry from stored bytes. @throws SyntaxError or TypeError if they are not an object */
export function cacheEntryFromBytes(
  resource: StoredResource,
  key: string,
  stored: Uint8Array,
  revision: number,
): CachedObject {
  if (resource.form?.conversion !== undefined) return convertible(resource, key, stored, revision);
  if (resource.form?.write !== undefined) {
    // This resource is a rarely read view of another one, so convert the bytes lazily.
    const storedCopy = new Uint8Array(stored);
    return new LazyObject(resource, key, revision, () => servedBytes(resource, storedCopy, revision));
  }
  const object = new LazyObject(resource, key, revision, servedBytes(resource, stored, revision));
  // Non-canonical bytes may be invalid, so parse them now, while the caller handles errors.
  if (resource.form === undefined && !isCanonical(resource.head, stored)) void object.fields;
  return object;
}

function convertible(resource: StoredResource, key: string, stored: Uint8Array, revision: number): CachedObject {
  const object = decodeStoredObject(resource, stored);
  return resource.form?.conversion?.isForeign(object) === true
    ? new LazyObject(resource, key, revision, new Uint8Array(stored), true)
    : cacheEntryFromObject(resource, key, object, revision);
}

/** Creates a cache entry from an object that is already in the served version. */
export function cacheEntryFromObject(
  resource: StoredResource,
  key: string,
  object: KubeObject,
  revision: number,
): CachedObject {
  const { info, head } = resource;
  return new LazyObject(resource, key, revision, spliceRevision(info, head, encodeForStorage(info, object), revision));
}

/** Returns a copy of the entry with another resourceVersion, as needed for a DELETED event. */
export function atRevision(resource: StoredResource, object: CachedObject, revision: number): CachedObject {
  return new LazyObject(resource, object.key, revision, replaceSplicedRevision(resource.head, object.bytes, revision));
}

/** A fresh parsed copy, for the caller to change. */
export function parseCached<T extends KubeObject>(object: Pick<CachedObject, "bytes">): T {
  return parseObject(object.bytes) as T;
}

export type ChangeType = "ADDED" | "MODIFIED" | "DELETED";

const framePrefixes: Readonly<Record<ChangeType, Uint8Array>> = {
  ADDED: utf8(`{"type":"ADDED","object":`),
  MODIFIED: utf8(`{"type":"MODIFIED","object":`),
  DELETED: utf8(`{"type":"DELETED","object":`),
};
const frameSuffix = utf8("}\n");

/** Builds one line of a JSON watch stream. */
export function jsonFrame(type: ChangeType, ...object: readonly Uint8Array[]): Uint8Array<ArrayBuffer> {
  return concatBytes([framePrefixes[type], ...object, frameSuffix]);
}
