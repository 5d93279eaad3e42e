import { pathParts } from "../../../base/paths.ts";
import type { TarEntry } from "../../images/tar/types.ts";
import { entryWithDefaults } from "../../images/tar/writer.ts";
import type { Owner } from "../files/owner.ts";
import { join, parentOf, resolveInRoot, type SourceFiles } from "../files/source.ts";
import { type LayerItem, layerItemOf } from "./item.ts";

interface Entry {
  readonly kind: string;
  readonly mode: number;
  readonly gid: number;
}

export interface NewDirectory {
  /** Null means root. */
  readonly owner: Owner | null;
  readonly mode: number;
}

const setGroupId = 0o2000;

/**
 * An image's files while a new layer is written, so that each entry finds the directories and links of the earlier
 * ones. Its generators yield the entries that the caller must write. Paths have no leading slash.
 */
export class LayerDraft {
  readonly #below: SourceFiles;
  readonly #knowsOwners: boolean;
  readonly #added = new Map<string, Entry & Pick<TarEntry, "link">>();

  /** @param knowsOwners false if `below` was unpacked by a user who cannot give files to others */
  constructor(below: SourceFiles, { knowsOwners }: { readonly knowsOwners: boolean }) {
    this.#below = below;
    this.#knowsOwners = knowsOwners;
  }

  stat(path: string): Entry | null {
    if (path === "") return { kind: "directory", mode: 0o755, gid: 0 };
    return this.#added.get(path) ?? this.#below.stat(path);
  }

  readLink(path: string): string {
    return this.#added.get(path)?.link ?? this.#below.readLink(path);
  }

  isDirectory(path: string): boolean {
    return this.stat(path)?.kind === "directory";
  }

  /** Follows the symlinks in a path. @param root the directory that the path and its links cannot leave */
  resolve(path: string, root = ""): string {
    const inRoot = {
      stat: (at: string) => this.stat(join(root, at)),
      readLink: (at: string) => this.readLink(join(root, at)),
    };
    return join(root, resolveInRoot(inRoot, path)?.path ?? pathParts(path).join("/"));
  }

  /** Creates a directory and its parents, where they are missing. @param path a resolved path */
  *makeDirectory(path: string, { owner, mode }: NewDirectory): Generator<LayerItem> {
    let parent = "";
    let isMissing = false;
    for (const name of pathParts(path)) {
      const at = join(parent, name);
      isMissing ||= !this.isDirectory(at);
      if (isMissing) {
        // As with mkdir(2), a set-group-ID directory passes on that bit and its group.
        const above = this.stat(parent);
        const inherited = (above?.mode ?? 0) & setGroupId;
        const ids = owner ?? { uid: 0, gid: inherited === 0 ? 0 : above?.gid ?? 0 };
        yield* this.add({
          entry: entryWithDefaults({ path: `${at}/`, kind: "directory", mode: mode | inherited, ...ids }),
        });
      }
      parent = at;
    }
  }

  /** Adds an entry, whose parent must be a directory. */
  *add(item: LayerItem): Generator<LayerItem> {
    const { kind, mode, gid, link } = item.entry;
    const path = item.entry.path.replace(/\/$/, "");
    yield* this.#describe(parentOf(path));
    if (kind !== "directory" && this.#added.get(path)?.kind === "directory") {
      for (const each of this.#added.keys()) if (each.startsWith(`${path}/`)) this.#added.delete(each);
    }
    this.#added.set(path, { kind, mode, gid, link });
    yield item;
  }

  /**
   * Repeats a lower directory in this layer. An unpacked layer is shared by all images that have its content, so it
   * could otherwise show the directory with the owner and mode that it has in another image.
   */
  *#describe(directory: string): Generator<LayerItem> {
    if (directory === "" || !this.#knowsOwners || this.#added.has(directory)) return;
    const found = this.#below.stat(directory);
    const item = found === null ? null : layerItemOf(this.#below, directory, found, directory);
    if (item !== null) yield* this.add(item);
  }
}
