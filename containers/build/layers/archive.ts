import { pathParts } from "../../../base/paths.ts";
import type { Archives } from "../../../platform/archives.ts";
import { decodeHeader } from "../../images/tar/header.ts";
import { TarReader } from "../../images/tar/reader.ts";
import { blockBytes, paddingOf, type TarEntry, TarError } from "../../images/tar/types.ts";
import { decodeTarName, encodeEntry } from "../../images/tar/writer.ts";
import { compressionOf, decompressed } from "../../images/unpack.ts";
import { CopyError } from "../errors.ts";
import { join, nameOf, parentOf, type SourceFiles } from "../files/source.ts";
import { chunkBytes } from "../limits.ts";
import type { CopyPlan } from "./copy.ts";
import type { LayerDraft } from "./draft.ts";
import { clampModifiedTime, type LayerItem, whiteoutPrefix } from "./item.ts";

export function* chunksOf(files: SourceFiles, path: string): Generator<Uint8Array> {
  for (let at = 0;;) {
    const piece = files.read(path, at, chunkBytes);
    if (piece.length === 0) return;
    at += piece.length;
    yield piece;
  }
}

async function* each(files: SourceFiles, path: string): AsyncGenerator<Uint8Array> {
  yield* chunksOf(files, path);
}

/** Returns whether the file is an archive that ADD extracts. @throws {CopyError} for xz and bzip2 */
export async function isArchive(archives: Archives, files: SourceFiles, path: string): Promise<boolean> {
  const head = files.read(path, 0, blockBytes);
  const magic = [...head.subarray(0, 6)].map((byte) => String.fromCharCode(byte)).join("");
  const compression = magic === "\xfd7zXZ\0" ? "xz" : /^BZh[1-9]/.test(magic) ? "bzip2" : null;
  if (compression !== null) {
    throw new CopyError(
      `${
        decodeTarName(path)
      } is compressed by ${compression}, which ADD does not read: unpack it with ${compression} -d first, or COPY it as it is`,
    );
  }
  try {
    if (compressionOf(head) === "none") return head.length === blockBytes && isTarHeader(head);
    let start = new Uint8Array(0);
    for await (const piece of decompressed(archives, each(files, path))) {
      start = new Uint8Array([...start, ...piece.subarray(0, blockBytes - start.length)]);
      if (start.length === blockBytes) break;
    }
    return start.length === blockBytes && isTarHeader(start);
  } catch {
    return false; // The magic number matched, but the data does not decompress.
  }
}

function isTarHeader(block: Uint8Array): boolean {
  try {
    return decodeHeader(block) !== null;
  } catch (error) {
    if (error instanceof TarError) return false;
    throw error;
  }
}

interface ExtractOptions {
  readonly plan: CopyPlan;
  readonly draft: LayerDraft;
  readonly latest: number | null;
}

/** Re-encodes an archive as layer entries, without the end-of-archive marker. @throws {TarError | CopyError} */
export async function* extractArchive(
  archives: Archives,
  files: SourceFiles,
  path: string,
  { plan, draft, latest }: ExtractOptions,
): AsyncGenerator<Uint8Array> {
  let pieces: Uint8Array[] = [];
  let written: number = 0;
  let entry: TarEntry | null = null;
  const fill = (to: number) => {
    for (; written < to; written += Math.min(chunkBytes, to - written)) {
      pieces.push(new Uint8Array(Math.min(chunkBytes, to - written)));
    }
  };
  const writeHeaders = (items: Iterable<LayerItem>) => {
    for (const item of items) pieces.push(encodeEntry(clampModifiedTime(item.entry, latest)));
  };
  const { owner } = plan;
  const target = draft.resolve(plan.target);
  writeHeaders(draft.makeDirectory(target, { owner, mode: 0o755 }));
  /** As in Docker, links are followed as if the target were the root, and an entry replaces a link of its own name. */
  const destinationOf = (name: string): string => {
    const parts = pathParts(name);
    if (parts.includes("..")) throw new CopyError(`${decodeTarName(path)}: ${decodeTarName(name)} leads out of it`);
    return join(draft.resolve(parts.slice(0, -1).join("/"), target), parts.at(-1) ?? "");
  };
  const reader = new TarReader({
    entry(found) {
      const isDirectory = found.kind === "directory";
      const place = destinationOf(found.path);
      if (nameOf(place).startsWith(whiteoutPrefix)) {
        throw new CopyError(
          `${decodeTarName(path)} holds ${decodeTarName(place)}, which is a whiteout name in an image`,
        );
      }
      const link = found.kind === "name" ? destinationOf(found.link) : found.link;
      entry = { ...found, path: isDirectory ? `${place}/` : place, link, ...owner };
      written = 0;
      if (place === target && isDirectory) return; // The entry `./` leaves the target as it is.
      if (place === target) throw new CopyError(`${decodeTarName(path)} holds a file without a name`);
      writeHeaders(draft.makeDirectory(parentOf(place), { owner: { uid: 0, gid: 0 }, mode: 0o755 }));
      writeHeaders(draft.add({ entry }));
    },
    data(offset, bytes) {
      fill(offset);
      pieces.push(bytes.slice());
      written += bytes.length;
    },
    end() {
      if (entry?.kind !== "file") return;
      fill(entry.sizeBytes);
      pieces.push(new Uint8Array(paddingOf(entry.sizeBytes)));
    },
  });
  for await (const piece of decompressed(archives, each(files, path))) {
    reader.write(piece);
    yield* pieces;
    pieces = [];
  }
  reader.finish();
  yield* pieces;
}
