import type { KubeObject } from "../api/meta.ts";
import { pods } from "../api/resources.ts";
import { servedResource } from "../api/versions/apis.ts";
import { createInformer, type Informer, type RestClient } from "../client/mod.ts";
import type { Platform } from "../platform/mod.ts";
import { type LookupOptions, type Lookups, openLookups } from "./lookups.ts";

/** The live cluster state, backed by informers. */
export interface Sources extends Lookups {
  readonly all: readonly Informer<KubeObject>[];
  /** The informers with frequent changes, which a standby receives in batches. */
  readonly busy: readonly Informer<KubeObject>[];
  /** Resolves when the node, pod and ResourceClaim caches reflect all earlier writes. */
  caughtUp(): Promise<void>;
  /** Resolves when every cache does, and ends the batching of a standby. Rejects if the API cannot be read. */
  allCaughtUp(): Promise<void>;
}

export function createSources(
  deps: { readonly client: RestClient } & Pick<Platform, "clock" | "timers" | "random" | "log">,
  wants: LookupOptions,
): Sources {
  const all: Informer<KubeObject>[] = [];
  const busy: Informer<KubeObject>[] = [];
  const lookups = openLookups((info, options = {}) => {
    const served = servedResource(wants.features, info);
    const informer = createInformer(deps.client, served ?? info, options, deps);
    // The informer of a resource that this version lacks is never started, and so stays empty.
    if (served === null) return informer;
    all.push(informer);
    if (options.gatherMs !== undefined) busy.push(informer);
    return informer;
  }, wants);
  const taking = new Set<unknown>([lookups.nodes, lookups.pods, lookups.devices.claims]);
  const caughtUp = async () =>
    void await Promise.all(busy.filter((each) => taking.has(each)).map((each) => each.caughtUp()));
  async function allCaughtUp(): Promise<void> {
    // A watch that asks for a batching delay, even one of 0, gets a bookmark as soon as it is opened.
    for (const informer of all) informer.pace(0);
    await Promise.all(all.map(({ synced }) => synced));
    const { metadata: { resourceVersion = "" } } = await deps.client.list(pods, { limit: 1 });
    await Promise.all(all.map(async (each) => await each.reaches(resourceVersion) || await each.caughtUp()));
  }
  return { ...lookups, all, busy, caughtUp, allCaughtUp };
}
