import { pathParts } from "../../../base/paths.ts";
import type { Archives } from "../../../platform/archives.ts";
import { decodeHeader } from "../../images/tar/header.ts";
import { TarReader } from "../../images/tar/reader.ts";
import { blockBytes, paddingOf, type TarEntry, TarError } from "../../images/tar/types.ts";
import { decodeTarName, encodeEntry } from "../../images/tar/writer.ts";
import { compressionOf, decompressed } from "../../images/unpack.ts";
import { join, resolveInRoot, type SourceFiles } from "../files/source.ts";
import { chunkBytes } from "../limits.ts";
import { CopyError, type Owner } from "./copy.ts";
import { clampModifiedTime, whiteoutPrefix } from "./item.ts";

function* chunksOf(files: SourceFiles, path: string): Generator<Uint8Array> {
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
  /** The destination directory, without a leading slash. */
  readonly target: string;
  readonly below: SourceFiles;
  readonly owner: Owner | null;
  readonly latest: number | null;
}

/** Re-encodes an archive as layer entries, without the end-of-archive marker. @throws {TarError | CopyError} */
export async function* extractArchive(
  archives: Archives,
  files: SourceFiles,
  path: string,
  { target, below, owner, latest }: ExtractOptions,
): AsyncGenerator<Uint8Array> {
  let pieces: Uint8Array[] = [];
  let written: number = 0;
  let entry: TarEntry | null = null;
  const fill = (to: number) => {
    for (; written < to; written += Math.min(chunkBytes, to - written)) {
      pieces.push(new Uint8Array(Math.min(chunkBytes, to - written)));
    }
  };
  const destinationOf = (name: string, isDirectory: boolean): string => {
    const parts = pathParts(name);
    if (parts.includes("..")) throw new CopyError(`${decodeTarName(path)}: ${decodeTarName(name)} leads out of it`);
    const last = isDirectory ? "" : parts.pop() ?? "";
    const directory = [target, ...parts].filter((part) => part !== "").join("/");
    return join(resolveInRoot(below, directory)?.path ?? directory, last);
  };
  const reader = new TarReader({
    entry(found) {
      const isDirectory = found.kind === "directory";
      const place = destinationOf(found.path, isDirectory);
      if (place.slice(place.lastIndexOf("/") + 1).startsWith(whiteoutPrefix)) {
        throw new CopyError(
          `${decodeTarName(path)} holds ${decodeTarName(place)}, which is a whiteout name in an image`,
        );
      }
      const link = found.kind === "name" ? destinationOf(found.link, false) : found.link;
      entry = { ...found, path: isDirectory ? `${place}/` : place, link, ...(owner ?? {}) };
      written = 0;
      if (place !== "") pieces.push(encodeEntry(clampModifiedTime(entry, latest)));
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
