import { pathParts } from "../../../base/paths.ts";
import type { TreeEntry } from "../../../platform/archives.ts";
import { decodeTarName, encodeTarName, entryWithDefaults } from "../../images/tar/writer.ts";
import { CopyError } from "../errors.ts";
import { IgnoreRules, withoutIgnored } from "../files/ignore.ts";
import type { Owner } from "../files/owner.ts";
import { join, nameOf, parentOf, resolveInRoot, type SourceFiles } from "../files/source.ts";
import type { LayerDraft } from "./draft.ts";
import { type LayerItem, layerItemOf, whiteoutPrefix } from "./item.ts";
import { isOctalMode, parseMode } from "./mode.ts";

export interface CopyPlan {
  /** The absolute destination, encoded with {@linkcode encodeTarName}. A trailing slash marks a directory. */
  readonly target: string;
  /** Null keeps the source's owner. */
  readonly owner: Owner | null;
  /** A valid value of `--chmod`, or "". */
  readonly mode: string;
  /** The patterns of `--exclude`. */
  readonly exclude: readonly string[];
}

export type CopySource =
  /** A file, or the contents of a directory. A link is followed. */
  | { readonly kind: "path"; readonly files: SourceFiles; readonly path: string }
  /** For `--parents`: paths below `base`, each of which keeps its place below the target. A link is copied as one. */
  | { readonly kind: "parents"; readonly files: SourceFiles; readonly base: string; readonly paths: readonly string[] }
  | { readonly kind: "heredoc"; readonly name: string; readonly text: Uint8Array };

/**
 * Yields the layer entries that copy a source to the target. Symlinks in the target are followed, not replaced:
 * `/bin/app` becomes `/usr/bin/app` if `/bin` links there. @throws {CopyError}
 */
export function* layerItemsForCopy(source: CopySource, plan: CopyPlan, draft: LayerDraft): Generator<LayerItem> {
  const { owner } = plan;
  const changeMode = plan.mode === "" ? null : parseMode(plan.mode);
  // As in BuildKit, an octal mode also applies to the directories that are created for the target.
  const newDirectory = { owner, mode: isOctalMode(plan.mode) ? parseInt(plan.mode, 8) & 0o777 : 0o755 };
  /** Maps the inode of each hard-linked file to the place of its first copy. */
  const firstCopies = new Map<string, string>();

  function* add(item: LayerItem | null): Generator<LayerItem> {
    if (item === null) return;
    const { entry } = item;
    const mode = changeMode === null || entry.kind === "link"
      ? entry.mode
      : changeMode(entry.mode, entry.kind === "directory");
    yield* draft.add({ ...item, entry: { ...entry, ...owner, mode } });
  }

  function* copyFile(files: SourceFiles, from: string, found: TreeEntry, to: string): Generator<LayerItem> {
    const first = found.kind === "file" && found.names > 1 ? firstCopies.getOrInsert(found.inode, to) : to;
    const item = layerItemOf(files, from, found, to);
    if (item === null || first === to) yield* add(item);
    else yield* add({ entry: { ...item.entry, kind: "name", link: first, sizeBytes: 0 } });
  }

  /** Copies a directory without its contents, and returns its place. A link at that place is followed. */
  function* copyDirectory(
    files: SourceFiles,
    from: string,
    to: string,
    { keepsExisting }: { readonly keepsExisting: boolean },
  ): Generator<LayerItem, string> {
    const found = files.stat(from);
    const place = draft.stat(to)?.kind === "link" ? draft.resolve(to) : to;
    if (found === null || place === "" || keepsExisting && draft.isDirectory(place)) return place;
    if (place !== to) yield* draft.makeDirectory(parentOf(place), newDirectory);
    yield* add(layerItemOf(files, from, found, place));
    return place;
  }

  /** @param isExcluded is true of a directory that is only there for the exceptions inside it */
  function* copyTree(
    files: SourceFiles,
    from: string,
    to: string,
    isExcluded: (path: string) => boolean,
  ): Generator<LayerItem> {
    const found = files.stat(from);
    if (found === null) return;
    if (nameOf(to).startsWith(whiteoutPrefix)) {
      throw new CopyError(`${decodeTarName(from)}: names that begin with ${whiteoutPrefix} are whiteouts in an image`);
    }
    if (found.kind !== "directory") return yield* copyFile(files, from, found, to);
    const place = yield* copyDirectory(files, from, to, { keepsExisting: isExcluded(from) });
    for (const name of files.list(from)) yield* copyTree(files, join(from, name), join(place, name), isExcluded);
  }

  /** Returns a directory's files without the excluded ones. @param named its path as the Dockerfile has it */
  function filtered(all: SourceFiles, named: string) {
    const base = resolveInRoot(all, named)?.path ?? named;
    const rules = excludeRulesFor(plan.exclude, named);
    const isExcluded = (path: string) => rules.has(base === "" ? path : path.slice(base.length + 1));
    return { files: withoutIgnored(rules, all, base), base, isExcluded };
  }

  const target = draft.resolve(plan.target);

  /** Creates the directory that a file goes to, and returns the file's place. */
  function* placeFile(name: string): Generator<LayerItem, string> {
    const isDirectory = plan.target.endsWith("/") || draft.isDirectory(target);
    yield* draft.makeDirectory(isDirectory ? target : parentOf(target), newDirectory);
    return isDirectory ? join(target, name) : target;
  }

  if (source.kind === "heredoc") {
    const { text, name } = source;
    const entry = entryWithDefaults({
      path: yield* placeFile(encodeTarName(name)),
      kind: "file",
      sizeBytes: text.length,
    });
    return yield* add({ entry, read: (offset, length) => text.subarray(offset, offset + length) });
  }
  if (source.kind === "parents") {
    yield* draft.makeDirectory(target, newDirectory);
    const { files, base, isExcluded } = filtered(source.files, source.base);
    for (const path of source.paths) {
      if (isExcluded(join(base, path)) && files.stat(join(base, path)) === null) continue;
      let from = base;
      let to = target;
      for (const name of pathParts(parentOf(path))) {
        from = resolveInRoot(source.files, join(from, name))?.path ?? "";
        to = yield* copyDirectory(source.files, from, join(to, name), { keepsExisting: true });
      }
      // The patterns cannot be applied to what a link has led out of the base.
      const visible = from === join(base, parentOf(path)) ? files : source.files;
      yield* copyTree(visible, join(from, nameOf(path)), join(to, nameOf(path)), isExcluded);
    }
    return;
  }
  const { path, entry } = resolveInRoot(source.files, source.path) ?? { path: source.path, entry: null };
  if (entry === null) throw new CopyError(`there is no ${decodeTarName(source.path)}`);
  if (entry.kind !== "directory") {
    return yield* copyTree(source.files, path, yield* placeFile(nameOf(source.path)), () => false);
  }
  yield* draft.makeDirectory(target, newDirectory);
  const { files, isExcluded } = filtered(source.files, source.path);
  for (const name of files.list(path)) yield* copyTree(files, join(path, name), join(target, name), isExcluded);
}

/** The patterns of `--exclude` are relative to the copied directory, but may also begin with that directory's path. */
export function excludeRulesFor(patterns: readonly string[], directory: string): IgnoreRules {
  const prefix = `${decodeTarName(directory)}/`;
  const lines = patterns.flatMap((pattern) => {
    const sign = pattern.startsWith("!") ? "!" : "";
    const path = pathParts(pattern.slice(sign.length)).join("/");
    return path.startsWith(prefix) ? [pattern, sign + path.slice(prefix.length)] : [pattern];
  });
  return new IgnoreRules(lines.join("\n"), "--exclude");
}

/** Returns a view of the build context in which root owns every file and there are no xattrs. */
export function rootOwnedView(files: SourceFiles): SourceFiles {
  return {
    stat(path) {
      const found = files.stat(path);
      return found === null ? null : { ...found, uid: 0, gid: 0 };
    },
    list: (path) => files.list(path),
    readLink: (path) => files.readLink(path),
    readExtended: () => new Map(),
    read: (path, offset, length) => files.read(path, offset, length),
  };
}
