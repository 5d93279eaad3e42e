import { type ContainerUser, type LayerFiles, resolveUser, type UserRequest } from "../../../containers/mod.ts";
import type { Archives } from "../../../platform/mod.ts";
import * as limits from "../../limits.ts";
import type { ResolvedImage } from "./images.ts";

/** Resolves a container's user and groups. @throws {UserError} */
export type UserFinder = (image: ResolvedImage, request: UserRequest) => ContainerUser;

/** Creates a caching user lookup. Layers are immutable, and opening them dominates the cost of planning a start. */
export function createUserFinder(archives: Pick<Archives, "openTree">): UserFinder {
  const cache = new Map<string, ContainerUser>();
  return ({ config, root }, request) => {
    const directories = root.kind === "layers" ? root.lower : [];
    const key = JSON.stringify([directories, config.user, request]);
    let user = cache.get(key);
    if (user !== undefined) return user;
    const layers: (LayerFiles & { close(): void })[] = [];
    try {
      for (const directory of directories) layers.push(archives.openTree(directory));
      user = resolveUser(config.user, request, layers);
    } finally {
      for (const layer of layers) layer.close();
    }
    if (cache.size >= limits.maxCachedImageUsers) cache.clear();
    cache.set(key, user);
    return user;
  };
}
