import type { KubeObject } from "../../api/meta.ts";
import type { ResourceInfo } from "../../api/resources.ts";
import type { Features } from "../../api/versions/mod.ts";
import { servedResource } from "../../api/versions/apis.ts";
import { keyOf, ObjectCache } from "../../client/cache.ts";
import { errorFromBody } from "../../client/errors.ts";
import type { InformerHandlers, InformerOptions, RestClient } from "../../client/mod.ts";
import type { OpenLister, SubscribableLister } from "../lookups.ts";

interface Change {
  readonly revision: number;
  play(): void;
}

const changesMax = 1_000_000;

/** Records several kinds' history for playback in order. All resourceVersions must be revisions of a single store. */
export class RecordedHistory {
  readonly #client: RestClient;
  readonly #features: Features;
  readonly #from: number;
  readonly #to: number;
  readonly #readers: (() => Promise<void>)[] = [];
  readonly #changes: Change[] = [];

  constructor(client: RestClient, features: Features, from: number, to: number) {
    this.#client = client;
    this.#features = features;
    this.#from = from;
    this.#to = to;
  }

  readonly open: OpenLister = <T extends KubeObject>(
    info: ResourceInfo,
    options: InformerOptions<T> = {},
  ): SubscribableLister<T> => {
    const cache = new ObjectCache<T>(options.indexers ?? {});
    const listeners: InformerHandlers<T>[] = [];
    const play = (object: T, isGone: boolean) => {
      const old = cache.get(keyOf(object));
      if (isGone) cache.delete(keyOf(object));
      else cache.set(keyOf(object), object);
      for (const { added, updated, deleted } of listeners) {
        if (isGone) deleted?.(object);
        else if (old === undefined) added?.(object);
        else updated?.(old, object);
      }
    };
    const served = servedResource(this.#features, info);
    this.#readers.push(async () =>
      served === null ? undefined : await this.#read<T>(served, (revision, whole, isGone) => {
        if (this.#changes.length === changesMax) {
          throw new RangeError(`more than ${changesMax} changes have happened since`);
        }
        this.#changes.push({ revision, play: play.bind(null, options.transform?.(whole) ?? whole, isGone) });
      })
    );
    return {
      get: (key) => cache.get(key),
      list: () => cache.list(),
      byIndex: (index, value) => cache.byIndex(index, value),
      subscribe: (handlers) => listeners.push(handlers),
    };
  };

  /** Returns the opened resources' initial state and changes. @throws ApiError 410 if the start was compacted */
  async read(): Promise<readonly Change[]> {
    await Promise.all(this.#readers.map((read) => read()));
    return this.#changes.sort((a, b) => a.revision - b.revision);
  }

  async #read<T extends KubeObject>(
    info: ResourceInfo,
    keep: (revision: number, object: T, isGone: boolean) => void,
  ): Promise<void> {
    let reached = this.#from;
    const { items } = await this.#client.list<T>(info, {
      resourceVersion: `${reached}`,
      resourceVersionMatch: "Exact",
    });
    for (const object of items) keep(reached, object, false);
    while (reached < this.#to) {
      // A bookmark confirms that there are no more changes. With `gatherMs` it arrives at once, otherwise at the
      // timeout.
      const options = { resourceVersion: `${reached}`, allowWatchBookmarks: true, timeoutSeconds: 2, gatherMs: 0 };
      for await (const { type, object } of this.#client.watch<T>(info, options)) {
        if (type === "ERROR") throw errorFromBody(object.code ?? 500, object);
        reached = Number(object.metadata?.resourceVersion);
        if (type !== "BOOKMARK" && reached <= this.#to) keep(reached, object, type === "DELETED");
        if (reached >= this.#to) break;
      }
    }
  }
}
