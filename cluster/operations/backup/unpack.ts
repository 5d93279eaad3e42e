/** Extracts a backup into an empty directory, guarding against path traversal. */
import { decodeTarName, type TarEntry, TarError, type TarSink } from "../../../containers/mod.ts";
import { tryIfPermitted } from "../../../platform/files.ts";
import type { FileTree, TreeFile } from "../../../platform/mod.ts";
import { entryNames, maxPathBytes, pathOwner } from "./format.ts";

const topFiles: readonly string[] = [entryNames.manifest, entryNames.spec, entryNames.store, entryNames.images];
/** A run of zeros of this length is restored as a sparse-file hole. */
const holeBytes = 4_096;

/** Checks that each entry is unique and in a directory created by an earlier entry, so no path crosses a symlink. */
export class EntryChecker {
  readonly #kinds = new Map<string, TarEntry["kind"]>([["", "directory"]]);

  has(path: string): boolean {
    return this.#kinds.has(path);
  }

  /** @throws TarError */
  check(entry: TarEntry): void {
    const problem = this.#problemOf(entry);
    if (problem !== null) throw new TarError(`${JSON.stringify(decodeTarName(entry.path.slice(0, 200)))} ${problem}`);
    this.#kinds.set(entry.path, entry.kind);
  }

  #problemOf({ path, kind, link }: TarEntry): string | null {
    const parts = path.split("/");
    if (path.length > maxPathBytes || parts.some((part) => ["", ".", ".."].includes(part))) return "is no valid path";
    const owner = pathOwner(path);
    if (owner === null && !(topFiles.includes(path) && kind === "file")) return "is no file of a cluster";
    if (this.#kinds.has(path)) return "is there twice";
    if (this.#kinds.get(parts.slice(0, -1).join("/")) !== "directory") return "is not in a directory";
    if (kind !== "file" && kind !== "directory" && owner !== "pods") return "is a link or a special file";
    const isLinkable = pathOwner(link) === "pods" && !["directory", "name", undefined].includes(this.#kinds.get(link));
    return kind === "name" && !isLinkable ? "is a hard link to what is no file of a volume" : null;
  }
}

export class TreeWriter implements TarSink {
  readonly #tree: FileTree;
  readonly #checker = new EntryChecker();
  readonly #directories: TarEntry[] = [];
  /** The device nodes that this user was not permitted to create. */
  readonly #skipped = new Set<string>();
  /** For each category of item that could not be restored, its count and first path. */
  readonly #losses = new Map<string, { readonly path: string; count: number }>();
  #current: { readonly entry: TarEntry; readonly file: TreeFile } | null = null;

  constructor(tree: FileTree) {
    this.#tree = tree;
  }

  entry(entry: TarEntry): void {
    this.#checker.check(entry);
    const { path, kind, link, major, minor } = entry;
    if (kind === "file") this.#current = { entry, file: this.#tree.makeFile(path) };
    else if (kind === "name") {
      if (!this.#skipped.has(link)) this.#tree.makeName(path, link);
    } else if (kind === "directory") {
      this.#tree.makeDirectory(path);
      this.#directories.push(entry);
    } else if (kind === "link") {
      this.#tree.makeLink(path, link);
      this.#applyMetadata(entry);
    } else if (tryIfPermitted(() => this.#tree.makeDevice(path, kind, major, minor))) this.#applyMetadata(entry);
    else {
      this.#skipped.add(path);
      this.#recordLoss("device nodes", path);
    }
  }

  data(offset: number, bytes: Uint8Array): void {
    let start = 0;
    const flush = (end: number) => this.#current?.file.write(offset + start, bytes.subarray(start, end));
    // Holes begin at multiples of the file system's block size.
    for (let at = -offset & (holeBytes - 1); at + holeBytes <= bytes.length; at += holeBytes) {
      if (!isZeros(bytes, at)) continue;
      flush(at);
      start = at + holeBytes;
    }
    flush(bytes.length);
  }

  end(): void {
    if (this.#current === null) return;
    const { entry, file } = this.#current;
    file.truncate(entry.sizeBytes);
    this.abandon();
    this.#applyMetadata(entry);
  }

  /**
   * Applies directory metadata last, because directories may be read-only and writes change their mtime.
   * @returns a warning about what this user could not restore, or null
   */
  finish(): string | null {
    for (const entry of this.#directories.toReversed()) this.#applyMetadata(entry);
    this.#tree.sync();
    const losses = [...this.#losses].map(([what, { path, count }]) =>
      `${what} (${count}, such as ${decodeTarName(path)})`
    );
    return losses.length === 0 ? null : `Only root can restore all of this backup. Left out: ${losses.join("; ")}`;
  }

  abandon(): void {
    this.#current?.file.close();
    this.#current = null;
  }

  #applyMetadata(entry: TarEntry): void {
    const { path, kind, extended } = entry;
    // Without privileges, a directory that its owner may not write to could never be removed.
    const mode = kind === "directory" && !this.#tree.privileged ? entry.mode | 0o700 : entry.mode;
    this.#tree.setAttributes(path, kind === "name" ? "file" : kind, { ...entry, mode });
    if (entry.uid !== 0 || entry.gid !== 0) {
      const actualStat = this.#tree.stat(path);
      if (actualStat?.uid !== entry.uid || actualStat.gid !== entry.gid) this.#recordLoss("owners of files", path);
    }
    for (const [name, value] of extended) {
      if (!tryIfPermitted(() => this.#tree.setExtended(path, name, value))) {
        this.#recordLoss("extended attributes", path);
      }
    }
  }

  #recordLoss(what: string, path: string): void {
    if (pathOwner(path) === "pods") this.#losses.getOrInsert(what, { path, count: 0 }).count++;
  }
}

function isZeros(bytes: Uint8Array, start: number): boolean {
  for (let at = start; at < start + holeBytes; at++) if (bytes[at] !== 0) return false;
  return true;
}
