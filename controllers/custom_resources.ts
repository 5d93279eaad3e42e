import { preferredVersionInfo } from "../api/custom_resources.ts";
import type { CustomResourceDefinition } from "../api/gen/types.ts";
import type { KubeObject } from "../api/meta.ts";
import type { ResourceInfo } from "../api/resources.ts";
import type { Informer } from "../client/mod.ts";
import type { WatchedResource } from "./look_up.ts";

export interface CustomInformers {
  watched(): readonly WatchedResource[];
  onWatched(listener: (watched: WatchedResource) => void): void;
  /** Calls `listener` when an informer stops because its CRD, and thus all its objects, were deleted. */
  onUndefined(listener: (watched: WatchedResource) => void): void;
  stop(): void;
}

/** Runs an informer for each established CRD for as long as the CRD exists. */
export function watchCustomResources(
  definitions: Informer<CustomResourceDefinition>,
  inform: (info: ResourceInfo) => Informer<KubeObject>,
): CustomInformers {
  const watched = new Map<string, WatchedResource>();
  const watchListeners: ((watched: WatchedResource) => void)[] = [];
  const unwatchListeners: ((watched: WatchedResource) => void)[] = [];
  let stopped = false;

  function follow(definition: Readonly<CustomResourceDefinition>): void {
    const name = definition.metadata?.name ?? "";
    const info = stopped ? null : preferredVersionInfo(definition as CustomResourceDefinition);
    if (watched.get(name)?.info.type === info?.type) return;
    forget(name);
    if (info === null) return;
    const added = { info, informer: inform(info) };
    watched.set(name, added);
    for (const listener of watchListeners) listener(added);
    added.informer.start();
  }

  function forget(name: string): WatchedResource | undefined {
    const known = watched.get(name);
    known?.informer.stop();
    watched.delete(name);
    return known;
  }

  definitions.subscribe({
    added: follow,
    updated: (_, definition) => follow(definition),
    deleted({ metadata }) {
      const known = forget(metadata?.name ?? "");
      if (known !== undefined) { for (const listener of unwatchListeners) listener(known); }
    },
  });
  return {
    watched: () => [...watched.values()],
    onWatched(listener) {
      watchListeners.push(listener);
      for (const each of watched.values()) listener(each);
    },
    onUndefined: (listener) => void unwatchListeners.push(listener),
    stop() {
      stopped = true;
      for (const { informer } of watched.values()) informer.stop();
      watched.clear();
    },
  };
}
