import type { KubeObject } from "../../api/meta.ts";

/** Read access to cached objects of one kind, as an informer provides. Keys are `namespace/name` or `name`. */
export interface Lister<T extends KubeObject> {
  get(key: string): Readonly<T> | undefined;
  list(): readonly Readonly<T>[];
  byIndex(index: string, value: string): readonly Readonly<T>[];
}

export const emptyLister = { get: () => undefined, list: () => [], byIndex: () => [] } satisfies Lister<never>;
