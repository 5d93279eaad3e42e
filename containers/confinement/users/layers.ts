import { pathParts } from "../../../base/paths.ts";

/** An image layer or a container's writable layer, as a subset of the platform's `FileTree`. */
export interface LayerFiles {
  /** Returns an entry without following links, as lstat does, or null if this layer does not have it. */
  stat(path: string): { readonly kind: string; readonly major: number; readonly minor: number } | null;
  readLink(path: string): string;
  readExtended(path: string): ReadonlyMap<string, Uint8Array>;
  read(path: string, offset: number, length: number): Uint8Array;
}

/** The most symbolic links that the kernel follows in one path (MAXSYMLINKS). */
const maxSymlinks = 40;
const opaqueXattrs = ["trusted.overlay.opaque", "user.overlay.opaque"];

/**
 * Reads a file as the container would see it, without mounting anything. Layers are merged as by overlayfs, and
 * symbolic links are resolved inside the rootfs. Returns null if there is no such file.
 * @param layers the layers, uppermost first
 * @param path an absolute path
 */
export function readFileFromLayers(layers: readonly LayerFiles[], path: string, maxBytes: number): Uint8Array | null {
  /** The components of the current directory. For each level, `places` has the layers that contribute to it. */
  let names: string[] = [];
  let places = [layers];
  const remainingParts = pathParts(path).reverse();
  for (let links = 0;;) {
    const name = remainingParts.pop();
    if (name === undefined) return null; // the path names a directory
    if (name === "..") {
      if (names.length > 0) {
        names = names.slice(0, -1);
        places = places.slice(0, -1);
      }
      continue;
    }
    const at = [...names, name].join("/");
    const [top, ...below] = contributingLayers(places.at(-1) ?? [], at);
    if (top === undefined) return null;
    const { kind } = top.stat(at) ?? {};
    if (kind === "directory") {
      names.push(name);
      places = [...places, [top, ...below]];
    } else if (kind === "link") {
      if (++links > maxSymlinks) return null;
      const target = top.readLink(at);
      if (target.startsWith("/")) {
        names = [];
        places = [layers];
      }
      remainingParts.push(...pathParts(target).reverse());
    } else {
      return kind === "file" && remainingParts.length === 0 ? top.read(at, 0, maxBytes) : null;
    }
  }
}

/** Returns the layer whose entry is visible and, for a directory, the lower layers that are merged into it. */
function contributingLayers(layers: readonly LayerFiles[], path: string): LayerFiles[] {
  const holders: LayerFiles[] = [];
  for (const layer of layers) {
    const entry = layer.stat(path);
    if (entry === null) continue;
    if (entry.kind === "character" && entry.major === 0 && entry.minor === 0) break; // a whiteout
    if (entry.kind !== "directory") return holders.length > 0 ? holders : [layer];
    holders.push(layer);
    const attributes = layer.readExtended(path);
    if (opaqueXattrs.some((name) => attributes.has(name))) break;
  }
  return holders;
}
