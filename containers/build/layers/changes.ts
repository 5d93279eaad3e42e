import type { FileTree, TreeEntry } from "../../../platform/archives.ts";
import { decodeTarName, entryWithDefaults } from "../../images/tar/writer.ts";
import { BuildError } from "../errors.ts";
import { isOpaque, isWhiteout } from "../files/layers.ts";
import { join, type SourceFiles } from "../files/source.ts";
import { type LayerItem, layerItemOf, opaqueWhiteoutName, whiteoutPrefix } from "./item.ts";

/**
 * Turns a container's changes into a layer over `below`. The overlay's whiteout devices (0/0) and attributes become the
 * whiteout names that archives use for deleted files.
 * @param mounted the container's mount points, which are left out of the layer
 */
export function* changedLayerItems(
  upper: FileTree,
  below: SourceFiles,
  mounted: ReadonlySet<string>,
): Generator<LayerItem> {
  /** Maps the inode of each hard-linked file to the first path at which it was seen. */
  const seen = new Map<string, string>();

  function* changesIn(directory: string): Generator<LayerItem> {
    for (const name of upper.list(directory)) {
      const path = join(directory, name);
      const found = upper.stat(path);
      if (found === null || mounted.has(path)) continue;
      if (isWhiteout(found)) {
        if (below.stat(path) !== null) yield markerItem(join(directory, `${whiteoutPrefix}${name}`));
        continue;
      }
      if (found.kind === "directory") yield* directoryChanges(path, found);
      else yield* fileChanges(path, found);
    }
  }

  function* directoryChanges(path: string, found: TreeEntry): Generator<LayerItem> {
    const attributes = upper.readExtended(path);
    if (attributes.has("trusted.overlay.redirect") || attributes.has("user.overlay.redirect")) throw partialError(path);
    const before = below.stat(path);
    const inside = changesIn(path);
    const first = inside.next();
    // Creating a mount point copies up its parent directories unchanged; those are skipped.
    const isSame = before?.kind === "directory" && before.mode === found.mode && before.uid === found.uid &&
      before.gid === found.gid;
    const hidesLower = before !== null && isOpaque(attributes);
    if (first.done && isSame && !hidesLower) return;
    if (first.done && before === null && [...mounted].some((target) => target.startsWith(`${path}/`))) return;
    const item = layerItemOf(upper, path, found, path);
    if (item !== null) yield item;
    if (hidesLower) yield markerItem(join(path, opaqueWhiteoutName));
    if (!first.done) yield first.value;
    yield* inside;
  }

  function* fileChanges(path: string, found: TreeEntry): Generator<LayerItem> {
    if (upper.readExtended(path).has("trusted.overlay.metacopy")) throw partialError(path);
    const first = found.names > 1 ? seen.get(found.inode) : undefined;
    if (first !== undefined) {
      yield { entry: { ...entryWithDefaults({ path, kind: "name", link: first }), mode: found.mode } };
      return;
    }
    const item = layerItemOf(upper, path, found, path);
    if (item === null) return;
    if (found.names > 1) seen.set(found.inode, path);
    yield item;
  }

  yield* changesIn("");
}

/** Only the overlay of a container that an earlier release has started can refer to lower layers in these ways. */
function partialError(path: string): BuildError {
  return new BuildError(0, `the kernel has recorded only a part of /${decodeTarName(path)}: start a new container`);
}

function markerItem(path: string): LayerItem {
  return { entry: entryWithDefaults({ path, kind: "file" }), isWhiteout: true };
}
