import type { KubeObject } from "../api/meta.ts";

export type Indexers<T> = Readonly<Record<string, (object: Readonly<T>) => readonly string[]>>;

/**
 * Returns `namespace/name`, or just `name` for a cluster-scoped object.
 * @example
 * ```ts
 * keyOf({ metadata: { namespace: "default", name: "web" } }); // "default/web"
 * ```
 */
export function keyOf(object: KubeObject): string {
  const { namespace, name } = object.metadata ?? {};
  return namespace === undefined || namespace === "" ? name ?? "" : `${namespace}/${name ?? ""}`;
}

/**
 * An index function that returns the key of the same-namespace object named by `label`, if the label is set.
 * @example
 * ```ts
 * keysByLabel({ metadata: { namespace: "default", labels: { app: "web" } } }, "app"); // ["default/web"]
 * ```
 */
export function keysByLabel({ metadata }: Readonly<KubeObject>, label: string): string[] {
  const name = metadata?.labels?.[label];
  return name === undefined ? [] : [`${metadata?.namespace}/${name}`];
}

/**
 * Splits a key from {@linkcode keyOf} into its namespace and name.
 * @example
 * ```ts
 * splitKey("default/web"); // { namespace: "default", name: "web" }
 * ```
 */
export function splitKey(key: string): { namespace?: string; name: string } {
  const slash = key.indexOf("/");
  return slash === -1 ? { name: key } : { namespace: key.slice(0, slash), name: key.slice(slash + 1) };
}

interface Index<T> {
  readonly indexer: Indexers<T>[string];
  /** Maps each index value to its objects by key. */
  readonly buckets: Map<string, Map<string, Readonly<T>>>;
}

/** A map of objects by key with named secondary indexes, which are updated on every change. */
export class ObjectCache<T extends KubeObject> {
  readonly #objects = new Map<string, Readonly<T>>();
  readonly #indexes = new Map<string, Index<T>>();

  readonly #onError: (object: Readonly<T>, error: unknown) => void;

  /** @param onError called when an indexer throws; the object is then omitted from that index */
  constructor(indexers: Indexers<T>, onError: (object: Readonly<T>, error: unknown) => void = () => {}) {
    this.#onError = onError;
    for (const [name, indexer] of Object.entries(indexers)) this.#indexes.set(name, { indexer, buckets: new Map() });
  }

  get size(): number {
    return this.#objects.size;
  }

  get(key: string): Readonly<T> | undefined {
    return this.#objects.get(key);
  }

  keys(): IterableIterator<string> {
    return this.#objects.keys();
  }

  list(): Readonly<T>[] {
    return [...this.#objects.values()];
  }

  byIndex(index: string, value: string): Readonly<T>[] {
    return [...this.#indexes.get(index)?.buckets.get(value)?.values() ?? []];
  }

  set(key: string, object: Readonly<T>): void {
    const old = this.#objects.get(key);
    this.#objects.set(key, object);
    for (const { indexer, buckets } of this.#indexes.values()) {
      const values = valuesOf(indexer, object, this.#onError);
      // Remove only changed index values, because frequent deletes make a Map rehash repeatedly.
      for (const [i, value] of (old === undefined ? [] : valuesOf(indexer, old)).entries()) {
        if (value !== values[i]) removeFromBucket(buckets, value, key);
      }
      for (const value of values) {
        const bucket = buckets.get(value);
        if (bucket === undefined) buckets.set(value, new Map([[key, object]]));
        else bucket.set(key, object);
      }
    }
  }

  delete(key: string): Readonly<T> | undefined {
    const old = this.#objects.get(key);
    if (old === undefined) return undefined;
    for (const { indexer, buckets } of this.#indexes.values()) {
      for (const value of valuesOf(indexer, old)) removeFromBucket(buckets, value, key);
    }
    this.#objects.delete(key);
    return old;
  }
}

function valuesOf<T>(
  indexer: Index<T>["indexer"],
  object: Readonly<T>,
  onError?: (object: Readonly<T>, error: unknown) => void,
): readonly string[] {
  try {
    return indexer(object);
  } catch (error) {
    onError?.(object, error);
    return [];
  }
}

function removeFromBucket<T>(buckets: Index<T>["buckets"], value: string, key: string): void {
  const bucket = buckets.get(value);
  bucket?.delete(key);
  if (bucket?.size === 0) buckets.delete(value);
}
