/** Gives the scheduler's plug-ins the objects of a file, as its informers give them those of a cluster. */
import type { KubeObject } from "../../../api/meta.ts";
import type { ResourceInfo } from "../../../api/resources.ts";
import type { Features } from "../../../api/versions/mod.ts";
import { keyOf, ObjectCache } from "../../../client/cache.ts";
import type { InformerOptions } from "../../../client/mod.ts";
import type { Listers } from "../../../scheduler/core/listers.ts";
import { openLookups, type SubscribableLister } from "../../../scheduler/lookups.ts";

export interface StaticListers {
  readonly listers: Listers;
  /** Adds or replaces an object. One of a kind that no plug-in reads is ignored. */
  readonly set: (object: KubeObject) => void;
}

/**
 * No handler is ever called, so the inventory of devices stays empty.
 * @param onChange gets a function that takes back each change
 */
export function staticListers(
  objects: readonly KubeObject[],
  features: Features,
  onChange?: (undo: () => void) => void,
): StaticListers {
  const setters = new Map<string | undefined, (object: KubeObject) => void>();
  function open<T extends KubeObject>(info: ResourceInfo, options: InformerOptions<T> = {}): SubscribableLister<T> {
    const cache = new ObjectCache<T>(options.indexers ?? {});
    setters.set(info.kind, (object) => {
      const key = keyOf(object);
      const before = cache.get(key);
      onChange?.(() => before === undefined ? cache.delete(key) : cache.set(key, before));
      // The cast is safe, because the setter is looked up by the object's kind.
      cache.set(key, object as T);
    });
    return {
      get: (key) => cache.get(key),
      list: () => cache.list(),
      byIndex: (index, value) => cache.byIndex(index, value),
      subscribe() {},
    };
  }
  const { listers } = openLookups(open, { features, whole: true });
  const set = (object: KubeObject) => setters.get(object.kind)?.(object);
  objects.forEach(set);
  const namespaceLabels = (name: string) => ({ "kubernetes.io/metadata.name": name, ...listers.namespaceLabels(name) });
  return { listers: { ...listers, namespaceLabels }, set };
}
