/** Finds the pods that a selector may match, and the selectors that may match a pod, without trying them all. */
import type { Pod } from "../../api/gen/types.ts";
import type { Selector } from "../../api/labels.ts";

/**
 * A necessary condition for matching a pod: the pod has one tag from each list. No pod has two tags of one list. An
 * empty condition says nothing, and one with an empty list matches no pod.
 */
export type TagCondition = readonly (readonly string[])[];

export const matchesNoPod: TagCondition = [[]];

const everyPodTag = "";

interface TaggedPod {
  readonly namespace: string;
  readonly pod: Readonly<Pod>;
  readonly terms: readonly { readonly id: string }[];
}

/** Returns the tags that stand for a pod's namespace, labels and affinity terms. They follow from its `likeness`. */
export function tagsOf({ namespace, pod, terms }: TaggedPod): string[] {
  const tags = [everyPodTag, namespaceTag(namespace)];
  const labels = pod.metadata?.labels;
  for (const key in labels) tags.push(`${key}=${labels[key]}`);
  for (const { id } of terms) if (!tags.includes(termTag(id))) tags.push(termTag(id));
  return tags;
}

export function termTag(id: string): string {
  return `term ${id}`;
}

function namespaceTag(namespace: string): string {
  return `namespace ${namespace}`;
}

/** Returns the condition that a selector implies. @param namespaces the pod must be in one of them, unless it is null */
export function conditionOf(selector: Selector, namespaces: readonly string[] | null): TagCondition {
  const condition = selector.filter(({ operator }) => operator === "=" || operator === "==" || operator === "in")
    .map(({ key, values }) => [...new Set(values)].map((value) => `${key}=${value}`));
  return namespaces === null ? condition : [...condition, [...new Set(namespaces)].map(namespaceTag)];
}

/** Keeps items under tags. An item is either a pod under all its tags, or a selector under one list of its condition. */
export class TagIndex<T> {
  readonly #items = new Map<string, Set<T>>();

  add(item: T, tags: readonly string[]): void {
    for (const tag of tags) this.#items.getOrInsertComputed(tag, () => new Set()).add(item);
  }

  delete(item: T, tags: readonly string[]): void {
    for (const tag of tags) {
      const items = this.#items.get(tag);
      if (items?.delete(item) && items.size === 0) this.#items.delete(tag);
    }
  }

  clear(): void {
    this.#items.clear();
  }

  /** Calls `visit` for the items under each of the tags. */
  forEach(tags: readonly string[], visit: (item: T) => void): void {
    if (this.#items.size === 0) return;
    for (const tag of tags) this.#items.get(tag)?.forEach((item) => visit(item));
  }

  /** Returns the list of a condition under which this index has the fewest items. */
  rarest(condition: TagCondition): readonly string[] {
    let rarest: readonly string[] = [everyPodTag];
    let fewest = Infinity;
    for (const tags of condition) {
      const count = tags.reduce((sum, tag) => sum + (this.#items.get(tag)?.size ?? 0), 0);
      if (count >= fewest) continue;
      rarest = tags;
      fewest = count;
    }
    return rarest;
  }
}
