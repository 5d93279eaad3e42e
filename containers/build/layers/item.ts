import type { Hash, TreeEntry } from "../../../platform/archives.ts";
import { paddingOf, type TarEntry } from "../../images/tar/types.ts";
import { decodeTarName, encodeEntry } from "../../images/tar/writer.ts";
import { BuildError } from "../errors.ts";
import type { SourceFiles } from "../files/source.ts";
import { chunkBytes } from "../limits.ts";

export interface LayerItem {
  readonly entry: TarEntry;
  /** Marks a deletion. If unset, a name that begins with `.wh.` belongs to a real file. */
  readonly isWhiteout?: boolean;
  /** Reads the content of a regular file; absent for other kinds. */
  readonly read?: (offset: number, length: number) => Uint8Array;
}

export const whiteoutPrefix = ".wh.";
export const opaqueWhiteoutName = ".wh..wh..opq";

/** Extended attributes that are specific to the host and are not copied into layers. */
const hostAttributes = /^(trusted\.|system\.|user\.overlay\.|security\.(selinux|apparmor|ima|evm)$)/;

/** Describes the file at `from` as a layer's entry named `path`. Returns null for a socket, which no archive holds. */
export function layerItemOf(files: SourceFiles, from: string, found: TreeEntry, path: string): LayerItem | null {
  const { kind, mode, uid, gid, modified, major, minor } = found;
  if (kind === "socket") return null;
  const xattrs = new Map([...files.readExtended(from)].filter(([name]) => !hostAttributes.test(name)));
  const isFile = kind === "file";
  return {
    entry: {
      path: kind === "directory" ? `${path}/` : path,
      kind,
      sizeBytes: isFile ? found.sizeBytes : 0,
      mode: kind === "link" ? 0o777 : mode,
      uid,
      gid,
      modified,
      link: kind === "link" ? files.readLink(from) : "",
      major: kind === "character" || kind === "block" ? major : 0,
      minor: kind === "character" || kind === "block" ? minor : 0,
      extended: xattrs,
    },
    ...(isFile ? { read: (offset: number, length: number) => files.read(from, offset, length) } : {}),
  };
}

function* contentOf({ entry, read }: LayerItem): Generator<Uint8Array> {
  for (let at = 0; read !== undefined && at < entry.sizeBytes;) {
    const piece = read(at, Math.min(chunkBytes, entry.sizeBytes - at));
    if (piece.length === 0) {
      throw new BuildError(0, `${decodeTarName(entry.path)} became shorter while it was read: build again`);
    }
    at += piece.length;
    yield piece;
  }
}

/** Hashes the entries and their contents, ignoring modification times. */
export function hashItems(items: Iterable<LayerItem>, hash: Hash): void {
  for (const item of items) {
    hash.update(encodeEntry({ ...item.entry, modified: { seconds: 0, nanoseconds: 0 } }));
    for (const piece of contentOf(item)) hash.update(piece);
  }
}

/** Encodes entries as tar, without the end marker. @param latest clamps mtimes (Unix seconds) unless null */
export function* encodeItems(items: Iterable<LayerItem>, latest: number | null): Generator<Uint8Array> {
  for (const item of items) {
    if (item.isWhiteout !== true && /(^|\/)\.wh\.[^/]*\/?$/.test(item.entry.path)) {
      const why = `in an image a name that begins with ${whiteoutPrefix} means that a file is deleted: rename it`;
      throw new BuildError(0, `/${decodeTarName(item.entry.path)} cannot be kept: ${why}`);
    }
    yield encodeEntry(clampModifiedTime(item.entry, latest));
    yield* contentOf(item);
    yield new Uint8Array(paddingOf(item.entry.sizeBytes));
  }
}

export function clampModifiedTime(entry: TarEntry, latest: number | null): TarEntry {
  if (latest === null || entry.modified.seconds < latest) return entry;
  return { ...entry, modified: { seconds: latest, nanoseconds: 0 } };
}
