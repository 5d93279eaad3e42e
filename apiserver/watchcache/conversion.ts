import type { KubeObject } from "../../api/meta.ts";
import { type CachedObject, cacheEntryFromObject, type Conversion, type StoredResource } from "./cached.ts";
import { encodeForStorage, parseObject } from "./splice.ts";

export interface Converter {
  isForeign(stored: KubeObject): boolean;
  /** Converts stored objects to the served version, preserving their order. @throws ApiError */
  toServed(stored: readonly KubeObject[]): Promise<KubeObject[]>;
  /** @throws ApiError */
  toStored(served: KubeObject): Promise<KubeObject>;
}

/**
 * Converts objects on read, so that the cache never blocks on a webhook and unread resources cause no calls. Each
 * result is cached for the lifetime of its source object.
 */
export class LazyConversion implements Conversion {
  readonly #converter: Converter;
  readonly #objects = new WeakMap<CachedObject, Promise<CachedObject>>();

  constructor(converter: Converter) {
    this.#converter = converter;
  }

  isForeign(stored: KubeObject): boolean {
    return this.#converter.isForeign(stored);
  }

  async value(stored: KubeObject): Promise<KubeObject> {
    if (!this.isForeign(stored)) return stored;
    const [served = stored] = await this.#converter.toServed([stored]);
    return served;
  }

  async atRest(resource: StoredResource, served: KubeObject): Promise<Uint8Array> {
    return encodeForStorage(resource.form?.info ?? resource.info, await this.#converter.toStored(served));
  }

  /** Converts, in one batch, the objects that are not yet converted or being converted. */
  async objects(resource: StoredResource, objects: readonly CachedObject[]): Promise<CachedObject[]> {
    const missing = objects.filter((object) => object.foreign === true && !this.#objects.has(object));
    if (missing.length > 0) {
      const batch = this.#convert(resource, missing);
      for (const [index, object] of missing.entries()) {
        // The converter returns exactly one object per input.
        this.#objects.set(object, batch.then((all) => all[index] as CachedObject));
      }
      batch.catch(() => {
        for (const object of missing) this.#objects.delete(object);
      });
    }
    return await Promise.all(objects.map((object) => this.#objects.get(object) ?? object));
  }

  async #convert(resource: StoredResource, foreign: readonly CachedObject[]): Promise<CachedObject[]> {
    const stored = foreign.map(({ bytes }) => parseObject(bytes) as KubeObject);
    const served = await this.#converter.toServed(stored);
    return foreign.map(({ key, revision }, index) =>
      cacheEntryFromObject(resource, key, served[index] ?? {}, revision)
    );
  }
}

export function convertAllToServed(
  resource: StoredResource,
  objects: readonly CachedObject[],
): readonly CachedObject[] | Promise<readonly CachedObject[]> {
  return resource.form?.conversion?.objects(resource, objects) ?? objects;
}
