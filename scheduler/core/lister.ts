import type { KubeObject } from "../../api/meta.ts";

/** The objects of one kind, as of now. Keys are `namespace/name` or `name`. An informer is one. */
export interface Lister<T extends KubeObject> {
  get(key: string): Readonly<T> | undefined;
  list(): readonly Readonly<T>[];
  byIndex(index: string, value: string): readonly Readonly<T>[];
}

export const emptyLister = { get: () => undefined, list: () => [], byIndex: () => [] } satisfies Lister<never>;
