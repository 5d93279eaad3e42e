/** Finds what a selector matches without looking at everything in its namespace. */
import type { LabelSelector } from "../../../api/gen/types.ts";
import { type Labels, matchesSelector, trySelectorFromObject } from "../../../api/labels.ts";

interface Labelled {
  readonly namespace?: string | undefined;
  readonly labels?: Labels | undefined;
}

export class LabelIndex<T> {
  /** Each item is under its namespace, and under each of its labels in that namespace. */
  readonly #buckets = new Map<string, { readonly item: T; readonly labels: Labels }[]>();

  constructor(items: Iterable<T>, metadataOf: (item: T) => Labelled | undefined) {
    for (const item of items) {
      const { namespace = "default", labels = {} } = metadataOf(item) ?? {};
      const entry = { item, labels };
      for (const key of keysOf(namespace, labels)) this.#buckets.getOrInsert(key, []).push(entry);
    }
  }

  /** Returns the items in their order. An absent or invalid selector matches none. */
  select(namespace: string, given: LabelSelector | undefined): T[] {
    const selector = trySelectorFromObject(given);
    if (selector === undefined) return [];
    const buckets = keysOf(namespace, given?.matchLabels ?? {}).map((key) => this.#buckets.get(key) ?? []);
    return buckets.reduce((a, b) => b.length < a.length ? b : a)
      .filter(({ labels }) => matchesSelector(selector, labels)).map(({ item }) => item);
  }
}

function keysOf(namespace: string, labels: Labels): string[] {
  return [namespace, ...Object.entries(labels).map(([key, value]) => `${namespace} ${key}=${value}`)];
}
