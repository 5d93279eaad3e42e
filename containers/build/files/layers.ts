import type { FileTree, TreeEntry } from "../../../platform/archives.ts";
import type { SourceFiles } from "./source.ts";

const opaqueXattrs = ["trusted.overlay.opaque", "user.overlay.opaque"];

export function isWhiteout({ kind, major, minor }: TreeEntry): boolean {
  return kind === "character" && major === 0 && minor === 0;
}

export function isOpaque(attributes: ReadonlyMap<string, Uint8Array>): boolean {
  return opaqueXattrs.some((name) => attributes.has(name));
}

/** A merged view of layers with overlayfs semantics. It needs no mount, so builds can be unprivileged. */
export class LayeredFiles implements SourceFiles {
  readonly #layers: readonly FileTree[];
  readonly #layersByDirectory = new Map<string, readonly FileTree[]>();

  /** @param layers the layers, uppermost first; the caller closes them */
  constructor(layers: readonly FileTree[]) {
    this.#layers = layers;
  }

  stat(path: string): TreeEntry | null {
    return this.#topmostEntry(path)?.entry ?? null;
  }

  list(path: string): string[] {
    const names = new Set<string>();
    for (const layer of this.#layersOfDirectory(path)) for (const name of layer.list(path)) names.add(name);
    return [...names].filter((name) => this.stat(path === "" ? name : `${path}/${name}`) !== null).sort();
  }

  readLink(path: string): string {
    return this.#topmostEntry(path)?.layer.readLink(path) ?? "";
  }

  readExtended(path: string): Map<string, Uint8Array> {
    return this.#topmostEntry(path)?.layer.readExtended(path) ?? new Map();
  }

  read(path: string, offset: number, length: number): Uint8Array {
    return this.#topmostEntry(path)?.layer.read(path, offset, length) ?? new Uint8Array(0);
  }

  #topmostEntry(path: string): { readonly layer: FileTree; readonly entry: TreeEntry } | null {
    const slash = path.lastIndexOf("/");
    for (const layer of path === "" ? this.#layers : this.#layersOfDirectory(path.slice(0, Math.max(0, slash)))) {
      const entry = layer.stat(path);
      if (entry !== null) return isWhiteout(entry) ? null : { layer, entry };
    }
    return null;
  }

  #layersOfDirectory(path: string): readonly FileTree[] {
    if (path === "") return this.#layers;
    const known = this.#layersByDirectory.get(path);
    if (known !== undefined) return known;
    const contributingLayers: FileTree[] = [];
    for (const layer of this.#layersOfDirectory(path.slice(0, Math.max(0, path.lastIndexOf("/"))))) {
      const entry = layer.stat(path);
      if (entry === null) continue;
      if (entry.kind !== "directory") break;
      contributingLayers.push(layer);
      if (isOpaque(layer.readExtended(path))) break;
    }
    this.#layersByDirectory.set(path, contributingLayers);
    return contributingLayers;
  }
}
