/** Finds what a selector matches without looking at everything in its namespace. */
import type { LabelSelector } from "../../api/gen/types.ts";
import { type Labels, matchesSelector, trySelectorFromObject } from "../../api/labels.ts";

interface Labelled {
  readonly namespace?: string | undefined;
  readonly labels?: Labels | undefined;
}

interface Entry<T> {
  readonly item: T;
  readonly labels: Labels;
}

export class LabelIndex<T> {
  readonly #byNamespace = new Map<string, Entry<T>[]>();
  /** The entries of a namespace by the value of a label. Most labels are in no selector, and are never indexed. */
  readonly #byLabel = new Map<string, Map<string | undefined, Entry<T>[]>>();

  constructor(items: Iterable<T>, metadataOf: (item: T) => Labelled | undefined) {
    for (const item of items) {
      const { namespace = "default", labels = {} } = metadataOf(item) ?? {};
      this.#byNamespace.getOrInsert(namespace, []).push({ item, labels });
    }
  }

  /** Returns the items in their order. An absent or invalid selector matches none. */
  select(namespace: string, given: LabelSelector | undefined): T[] {
    const selector = trySelectorFromObject(given);
    const all = this.#byNamespace.get(namespace);
    if (selector === undefined || all === undefined) return [];
    const buckets = Object.entries(given?.matchLabels ?? {}).map(([key, value]) =>
      this.#byLabel.getOrInsertComputed(
        `${namespace} ${key}`,
        () => Map.groupBy(all.filter(({ labels }) => key in labels), ({ labels }) => labels[key]),
      ).get(value) ?? []
    );
    return buckets.reduce((a, b) => b.length < a.length ? b : a, all)
      .filter(({ labels }) => matchesSelector(selector, labels)).map(({ item }) => item);
  }
}
