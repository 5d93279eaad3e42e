/** Lists a tar archive in memory. Nothing is written and no link is followed, so an entry's name is only a label. */
import { toLatin1 } from "../../../base/bytes.ts";
import { CliError, usageError } from "../../../cluster/system/mod.ts";
import { TarReader, type TarSink } from "../../../containers/images/tar/reader.ts";
import { blockBytes, type TarEntry, TarError } from "../../../containers/images/tar/types.ts";
import { decodeTarName } from "../../../containers/images/tar/writer.ts";
import { readUpTo } from "../../../platform/async/mod.ts";
import { loadArchives } from "../../../platform/deno/mod.ts";
import { maxEntryPathLength, maxInputBytes, maxListedEntries, maxUnpackedBytes } from "../limits.ts";
import { byPath, type FileListing, isLogName, isManifestName } from "../listing.ts";

export interface ArchiveLimits {
  readonly entries: number;
  readonly unpackedBytes: number;
  /** The sum of the files that may hold objects, which are kept in memory. */
  readonly keptBytes: number;
}

const defaultLimits = { entries: maxListedEntries, unpackedBytes: maxUnpackedBytes, keptBytes: maxInputBytes };
const chunkBytes = 2 ** 16;
const noBytes = new Uint8Array();

/** Yields the bytes, decompressed if they are gzip. @throws CliError if they are damaged */
async function* unpacked(file: string, bytes: Uint8Array): AsyncGenerator<Uint8Array> {
  if (!isGzip(bytes)) return yield bytes;
  // Small pieces let the decompression stop soon after a limit is passed.
  async function* pieces(): AsyncGenerator<Uint8Array> {
    for (let at = 0; at < bytes.length; at += chunkBytes) yield bytes.subarray(at, at + chunkBytes);
  }
  try {
    yield* (await loadArchives()).decompress(pieces(), "gzip");
  } catch (cause) {
    throw usageError(`Cannot read ${file}: it is compressed with gzip, and is damaged or incomplete`, { cause });
  }
}

function isGzip(bytes: Uint8Array): boolean {
  return bytes[0] === 0x1f && bytes[1] === 0x8b;
}

/** Returns whether the bytes are a tar archive, with or without gzip. @throws CliError */
export async function isArchive(file: string, bytes: Uint8Array): Promise<boolean> {
  let head = "";
  for await (const chunk of unpacked(file, bytes)) {
    head += toLatin1(chunk.subarray(0, blockBytes));
    if (head.length >= blockBytes) break;
  }
  return ["ustar\0", "ustar  \0"].some((magic) => head.startsWith(magic, 257));
}

/** Returns a single file without its gzip, if it has one. @throws CliError */
export async function decompressed(file: string, bytes: Uint8Array): Promise<Uint8Array> {
  const plain = isGzip(bytes) ? await readUpTo(unpacked(file, bytes), maxInputBytes) : bytes;
  if (plain === null) throw usageError(`Cannot read ${file}: it unpacks to more than ${sizeText(maxInputBytes)}`);
  return plain;
}

/** @throws CliError if the archive is damaged or passes a limit */
export async function listArchive(file: string, bytes: Uint8Array, limits = defaultLimits): Promise<FileListing> {
  const sink = new ObjectFiles(file, limits);
  const reader = new TarReader(sink);
  let unpackedBytes = 0;
  try {
    // The loop goes on after the archive's last entry, because gzip's checksum is at the very end.
    for await (const chunk of unpacked(file, bytes)) {
      unpackedBytes += chunk.length;
      sink.requireUnpackedSize(unpackedBytes);
      reader.write(chunk);
    }
    reader.finish();
  } catch (cause) {
    if (!(cause instanceof TarError)) throw cause;
    throw usageError(`Cannot read ${file} as a tar archive: ${cause.message}`, { cause });
  }
  const files = [...sink.contents].map(([path, content]) => ({ path, read: () => Promise.resolve(content) }));
  return { name: file, files: files.sort(byPath), unreadable: [], links: sink.links.sort() };
}

function sizeText(bytes: number): string {
  return bytes >= 2 ** 30 ? `${bytes / 2 ** 30} GiB` : `${bytes / 2 ** 20} MiB`;
}

function pathOf(name: string): string {
  return decodeTarName(name).split("/").filter((part) => part !== "" && part !== ".").join("/");
}

/** Returns whether a file begins as kubectl's output does, in UTF-8 or UTF-16. */
function beginsWithList(head: Uint8Array): boolean {
  const text = toLatin1(head).replace(/[^\t-~]/g, "");
  return /^(\{\s*"(kind": "\w*List"|apiVersion": "v1",\s*"items")|apiVersion: v1\s+items:)/.test(text);
}

/** Keeps the contents of the files that may hold objects, and only the names of logs and links. */
class ObjectFiles implements TarSink {
  readonly contents = new Map<string, Uint8Array>();
  readonly links: string[] = [];
  readonly #file: string;
  readonly #limits: ArchiveLimits;
  #entries = 0;
  #declaredBytes = 0;
  #keptBytes = 0;
  #path = "";
  #sizeBytes = 0;
  /** The content of the present file, or its first block while it is undecided whether the file is kept. */
  #content: Uint8Array = noBytes;
  #isUndecided = false;

  constructor(file: string, limits: ArchiveLimits) {
    this.#file = file;
    this.#limits = limits;
  }

  requireUnpackedSize(bytes: number): void {
    if (bytes > this.#limits.unpackedBytes) {
      throw this.#refusal(`unpacks to more than ${sizeText(this.#limits.unpackedBytes)}`);
    }
  }

  entry({ path, kind, sizeBytes, link }: TarEntry): void {
    if (++this.#entries > this.#limits.entries) throw this.#refusal(`has more than ${this.#limits.entries} entries`);
    if (path.length > maxEntryPathLength) throw this.#refusal(`has a name of more than ${maxEntryPathLength} bytes`);
    // A header states its file's size, so a huge file is refused before it is unpacked.
    this.#declaredBytes += sizeBytes;
    this.requireUnpackedSize(this.#declaredBytes);
    this.#path = pathOf(path);
    this.#sizeBytes = sizeBytes;
    this.#isUndecided = kind === "file" && !isManifestName(this.#path);
    this.#content = noBytes;
    if (kind === "directory") return;
    if (kind === "link" && !isLogName(this.#path)) this.links.push(this.#path);
    // A hard link is how tar stores the second name of a file.
    const linked = kind === "name" ? this.contents.get(pathOf(link)) ?? noBytes : noBytes;
    this.#count(linked.length);
    this.contents.set(this.#path, linked);
    if (this.#isUndecided) this.#content = new Uint8Array(Math.min(sizeBytes, blockBytes));
    else if (kind === "file") this.#keep();
  }

  data(offset: number, bytes: Uint8Array): void {
    this.#store(offset, bytes);
    if (!this.#isUndecided || offset + bytes.length < this.#content.length) return;
    this.#isUndecided = false;
    const head = this.#content;
    this.#content = noBytes;
    if (!beginsWithList(head)) return;
    this.#keep();
    this.#store(0, head);
    this.#store(offset, bytes);
  }

  end(): void {}

  #store(offset: number, bytes: Uint8Array): void {
    if (offset < this.#content.length) this.#content.set(bytes.subarray(0, this.#content.length - offset), offset);
  }

  #keep(): void {
    this.#count(this.#sizeBytes);
    this.#content = new Uint8Array(this.#sizeBytes);
    this.contents.set(this.#path, this.#content);
  }

  #count(bytes: number): void {
    this.#keptBytes += bytes;
    if (this.#keptBytes > this.#limits.keptBytes) {
      throw this.#refusal(`has more than ${sizeText(this.#limits.keptBytes)} of YAML and JSON`);
    }
  }

  #refusal(what: string): CliError {
    return usageError(`Cannot read ${this.#file}: the archive ${what}`, {
      hint: "if it is a dump that you trust, unpack it and give its directory",
    });
  }
}
