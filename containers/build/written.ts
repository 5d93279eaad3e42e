import type { Archives } from "../../platform/archives.ts";
import type { ImageMaker } from "../images/maker.ts";
import { decodeTarName, endOfArchive } from "../images/tar/writer.ts";
import { ImageError, type StoredImage } from "../images/types.ts";
import { BuildError } from "./errors.ts";
import { LayeredFiles } from "./files/layers.ts";
import { resolvedPathOf, type SourceFiles } from "./files/source.ts";
import { changedLayerItems } from "./layers/changes.ts";
import { encodeItems, type LayerItem, opaqueWhiteoutName, whiteoutPrefix } from "./layers/item.ts";

export interface WritableLayer {
  readonly imageId: string;
  /** The absolute path of the overlay's upper directory. */
  readonly upper: string;
  /** The container's mount points, in addition to {@linkcode runtimeMountedPaths}. */
  readonly mounted: readonly string[];
}

export interface FileChange {
  /** Added, changed or deleted, as in `docker diff`. */
  readonly kind: "A" | "C" | "D";
  readonly path: string;
}

/** The runtime mounts these paths over the image's, so changes there are not the container's. */
export const runtimeMountedPaths = ["/proc", "/sys", "/dev", "/etc/hosts", "/etc/hostname", "/etc/resolv.conf"];

interface Deps {
  readonly images: ImageMaker;
  readonly archives: Archives;
}

/** Returns the files that a container has changed, sorted by path. */
export async function listContainerChanges(written: WritableLayer, { images, archives }: Deps): Promise<FileChange[]> {
  return await images.make(async ({ planOf, directoriesOf }) => {
    const { layers } = await planOf(written.imageId);
    return withChanges(written, directoriesOf(layers), archives, (items, below) => {
      return Array.from(items, (item) => changeOf(item, below));
    });
  });
}

/** Creates an image from a container's image plus its writable layer. @param name a fully qualified name */
export async function commitContainer(
  written: WritableLayer,
  { name, createdBy, now }: { readonly name: string; readonly createdBy: string; readonly now: number },
  { images, archives }: Deps,
): Promise<StoredImage> {
  return await images.make(async ({ planOf, directoriesOf, addLayer, finish }) => {
    const { layers, document } = await planOf(written.imageId);
    const layer = await withChanges(written, directoriesOf(layers), archives, (items) => {
      const pieces = function* () {
        yield* encodeItems(items, null);
        yield endOfArchive;
      };
      return addLayer(pieces(), layers);
    });
    const created = new Date(now).toISOString();
    const history = [...Array.isArray(document.history) ? document.history : [], { created, created_by: createdBy }];
    return await finish({ document: { ...document, created, history }, layers: [...layers, layer] }, [name]);
  }).catch((cause) => {
    throw cause instanceof BuildError ? new ImageError("invalid", cause.message, { cause }) : cause;
  });
}

/** Calls `work` with the container's changes, keeping the layer trees open until it finishes. */
async function withChanges<T>(
  { upper, mounted }: WritableLayer,
  directories: readonly string[],
  archives: Archives,
  work: (items: Generator<LayerItem>, below: SourceFiles) => T | Promise<T>,
): Promise<T> {
  const layers = directories.toReversed().map((directory) => archives.openTree(directory));
  const tree = archives.openTree(upper);
  try {
    const below = new LayeredFiles(layers);
    const excludedPaths = new Set([...runtimeMountedPaths, ...mounted].map((path) => resolvedPathOf(below, path)));
    return await work(changedLayerItems(tree, below, excludedPaths), below);
  } finally {
    tree.close();
    for (const layer of layers) layer.close();
  }
}

function changeOf({ entry, isWhiteout }: LayerItem, below: SourceFiles): FileChange {
  const path = entry.path.replace(/\/$/, "");
  const slash = path.lastIndexOf("/");
  const name = path.slice(slash + 1);
  const displayPath = (text: string) => `/${decodeTarName(text)}`;
  if (isWhiteout && name === opaqueWhiteoutName) {
    return { kind: "D", path: `${displayPath(path.slice(0, Math.max(0, slash)))}/*` };
  }
  if (isWhiteout) {
    return { kind: "D", path: displayPath(path.slice(0, slash + 1) + name.slice(whiteoutPrefix.length)) };
  }
  return { kind: below.stat(path) === null ? "A" : "C", path: displayPath(path) };
}
