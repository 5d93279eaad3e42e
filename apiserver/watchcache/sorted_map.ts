import { BTree } from "../../base/btree.ts";

/** Sorts after every store key with a given prefix. */
const afterPrefix = "\uffff\uffff";

/** A B+ tree for ranges by prefix, with a hash index for the more frequent lookups by key. */
export class SortedMap<V> {
  readonly #tree = new BTree<V>();
  readonly #index = new Map<string, V>();

  get size(): number {
    return this.#index.size;
  }

  get(key: string): V | undefined {
    return this.#index.get(key);
  }

  set(key: string, value: V): void {
    this.#index.set(key, value);
    this.#tree.set(key, value);
  }

  delete(key: string): void {
    if (this.#index.delete(key)) this.#tree.delete(key);
  }

  clear(): void {
    this.#index.clear();
    this.#tree.clear();
  }

  /** Counts the keys that start with `prefix` and are not less than `from`. */
  count(prefix: string, from: string = prefix): number {
    return this.#tree.count(from < prefix ? prefix : from, prefix + afterPrefix);
  }

  /** Returns up to `most` values that pass `isWanted`, in key order, from the same range as `count`. */
  collect(prefix: string, from: string = prefix, most = Infinity, isWanted = (_: V) => true): V[] {
    const found: V[] = [];
    // Admission calls this on every write, mostly for kinds that have no objects.
    if (this.size === 0) return found;
    const visit = (value: V) => !isWanted(value) || found.push(value) !== most;
    this.#tree.forRange(from < prefix ? prefix : from, prefix + afterPrefix, visit);
    return found;
  }
}
