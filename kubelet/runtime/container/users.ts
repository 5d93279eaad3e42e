import { type ContainerUser, type LayerFiles, resolveUser, type UserRequest } from "../../../containers/mod.ts";
import type { Archives } from "../../../platform/mod.ts";
import * as limits from "../../limits.ts";
import type { Found } from "./images.ts";

/** @throws {UserError} */
export type UserFinder = (image: Found, wishes: UserRequest) => ContainerUser;

/** Layers never change, and to open them costs more than all else that a start computes: each answer is kept. */
export function createUserFinder(archives: Pick<Archives, "openTree">): UserFinder {
  const known = new Map<string, ContainerUser>();
  return ({ config, root }, wishes) => {
    const directories = root.kind === "layers" ? root.lower : [];
    const key = JSON.stringify([directories, config.user, wishes]);
    let user = known.get(key);
    if (user !== undefined) return user;
    const layers: (LayerFiles & { close(): void })[] = [];
    try {
      for (const directory of directories) layers.push(archives.openTree(directory));
      user = resolveUser(config.user, wishes, layers);
    } finally {
      for (const layer of layers) layer.close();
    }
    if (known.size >= limits.maxKnownUsers) known.clear();
    known.set(key, user);
    return user;
  };
}
