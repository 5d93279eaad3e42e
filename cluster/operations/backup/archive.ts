/** Reads and writes a backup archive's framing: the leading entries and the trailing digest. */
import { createHash } from "node:crypto";
import { asRecord } from "../../../api/json_value.ts";
import { concatBytes, equalBytes, fromUtf8, utf8 } from "../../../base/bytes.ts";
import {
  blockBytes,
  encodeEntry,
  endOfArchive,
  entryWithDefaults,
  paddingOf,
  TarError,
  TarReader,
  type TarSink,
} from "../../../containers/mod.ts";
import { withFile } from "../../../platform/files.ts";
import type { Disk } from "../../../platform/mod.ts";
import { type CliError, failedError, parseObjectOrEmpty } from "../../system/mod.ts";
import { type ClusterSpec, ownMachine } from "../../model/mod.ts";
import { parseSpec } from "../../directory/mod.ts";
import { entryNames, formatVersion, isManifest, type Manifest, maxDocumentBytes } from "./format.ts";
import { EntryChecker } from "./unpack.ts";

export const chunkBytes = 1024 * 1024;
/** The digest's header and block, and the end of the archive. */
const trailerBytes = 2 * blockBytes + endOfArchive.length;

export async function* readFileChunks(disk: Disk, path: string, start = 0, end = Infinity): AsyncGenerator<Uint8Array> {
  const file = await disk.open(path, { readOnly: true });
  try {
    for (let at = start; at < end; at += chunkBytes) {
      const chunk = await file.readAt(at, Math.min(chunkBytes, end - at));
      if (chunk.length === 0) return;
      yield chunk;
    }
  } finally {
    file.close();
  }
}

export type Append = (bytes: Uint8Array) => Promise<void>;

export function withFileAppender<T>(disk: Disk, path: string, write: (append: Append) => Promise<T>): Promise<T> {
  return withFile(disk, path, {}, async (file) => {
    let size = await file.size();
    return await write((bytes) => file.writeAt((size += bytes.length) - bytes.length, bytes));
  });
}

function headerOf(path: string, sizeBytes: number): Uint8Array {
  return encodeEntry(entryWithDefaults({ path, kind: "file", mode: 0o600, sizeBytes }));
}

function wholeEntry(path: string, text: string): Uint8Array {
  const bytes = utf8(text);
  return concatBytes([headerOf(path, bytes.length), bytes, new Uint8Array(paddingOf(bytes.length))]);
}

export function appendDocument(append: Append, path: string, value: Manifest | ClusterSpec): Promise<void> {
  return append(wholeEntry(path, JSON.stringify(value, null, 2) + "\n"));
}

export async function appendStream(
  append: Append,
  { path, sizeBytes }: { readonly path: string; readonly sizeBytes: number },
  chunks: Iterable<Uint8Array> | AsyncIterable<Uint8Array>,
): Promise<void> {
  await append(headerOf(path, sizeBytes));
  let written = 0;
  for await (const chunk of chunks) {
    await append(chunk);
    written += chunk.length;
  }
  if (written !== sizeBytes) throw failedError(`${path} changed while it was saved`, { hint: "repeat the command" });
  await append(new Uint8Array(paddingOf(sizeBytes)));
}

function trailerFor(digest: string): Uint8Array {
  return concatBytes([wholeEntry(entryNames.digest, `${digest}\n`), endOfArchive]);
}

export async function appendDigest(disk: Disk, path: string): Promise<void> {
  const hash = createHash("sha256");
  for await (const chunk of readFileChunks(disk, path)) hash.update(chunk);
  await withFile(disk, path, {}, async (file) => {
    await file.writeAt(await file.size(), trailerFor(hash.digest("hex")));
    await file.sync();
  });
}

/** Returns whether the file starts with the manifest entry, as every backup format does. */
export async function looksLikeBackup(disk: Disk, path: string): Promise<boolean> {
  const head = await Array.fromAsync(readFileChunks(disk, path, 0, entryNames.manifest.length + 1));
  return fromUtf8(concatBytes(head)) === `${entryNames.manifest}\0`;
}

function unreadable(path: string, why: string, hint?: string): CliError {
  return failedError(`Cannot restore from ${path}: ${why}`, { hint });
}

/** Hands every entry before the digest to `sink`, and then checks the digest. @throws CliError */
export async function readArchive(disk: Disk, path: string, sink: TarSink): Promise<void> {
  const end = ((await disk.stat(path))?.size ?? 0) - trailerBytes;
  const hash = createHash("sha256");
  const reader = new TarReader(sink);
  try {
    for await (const chunk of readFileChunks(disk, path, 0, end)) {
      hash.update(chunk);
      reader.write(chunk);
    }
    reader.finish();
  } catch (error) {
    if (!(error instanceof TarError)) throw error;
    throw unreadable(path, `it is damaged or cut short (${error.message})`);
  }
  const trailer = concatBytes(await Array.fromAsync(readFileChunks(disk, path, Math.max(0, end))));
  if (!equalBytes(trailer, trailerFor(hash.digest("hex")))) {
    throw unreadable(path, "it is damaged or cut short (its checksum is wrong)");
  }
}

export interface Backup {
  readonly path: string;
  readonly manifest: Manifest;
  readonly spec: ClusterSpec;
}

/** Verifies a backup's checksum and entry names without writing anything. @throws CliError */
export async function verifyBackup(disk: Disk, path: string): Promise<Backup> {
  if ((await disk.inspect(await disk.realPath(path)))?.kind !== "file" || !await looksLikeBackup(disk, path)) {
    throw unreadable(path, "it is not a backup of a cluster", "for a snapshot of the store, use snapshot restore");
  }
  const documents = new Map<string, Uint8Array[]>([[entryNames.manifest, []], [entryNames.spec, []]]);
  const textOf = (name: string) => fromUtf8(concatBytes(documents.get(name) ?? []));
  const checker = new EntryChecker();
  let current = "";
  await readArchive(disk, path, {
    entry(entry) {
      checker.check(entry);
      current = entry.path;
      if (documents.has(current) && entry.sizeBytes > maxDocumentBytes) throw new TarError(`${current} is too large`);
    },
    data: (_offset, bytes) => void documents.get(current)?.push(bytes.slice()),
    end() {
      // Check the version first, because a newer format may name and order the other entries differently.
      if (current === entryNames.manifest) requireKnownFormat(path, parseObjectOrEmpty(textOf(current)));
    },
  });
  const manifest = parseObjectOrEmpty(textOf(entryNames.manifest));
  if (!isManifest(manifest)) throw unreadable(path, `its ${entryNames.manifest} is invalid`);
  const required = [entryNames.spec, entryNames.store, "pki/ca.crt", ...manifest.withImages ? [entryNames.images] : []];
  const missing = required.find((name) => !checker.has(name));
  if (missing !== undefined) throw unreadable(path, `it has no ${missing}`);
  const spec = parseSpec(textOf(entryNames.spec), `${entryNames.spec} of ${path}`);
  if (!hasSafeNames(spec)) throw unreadable(path, `its ${entryNames.spec} is invalid`);
  return { path, manifest, spec };
}

function requireKnownFormat(path: string, manifest: unknown): void {
  const { format } = asRecord(manifest);
  if (typeof format !== "number" || format <= formatVersion) return;
  throw unreadable(path, `its format is ${format}, and this version reads ${formatVersion}`, "install a newer version");
}

/** Validates the spec fields that are used in file paths. */
function hasSafeNames({ clusterId, workerNames = [], workerNumbers = [], ports = [], ...spec }: ClusterSpec): boolean {
  if (![workerNames, workerNumbers, ports].every(Array.isArray)) return false;
  const addresses = ports.flatMap((each) => [asRecord(each).listenAddress, asRecord(each).hostPort]);
  const own = ownMachine(spec);
  const joined = spec.joined === undefined ? [] : [spec.joined.node, spec.joined.number];
  const numbered = [...own?.controlPlanes ?? [], ...own?.members.map(({ number }) => number) ?? [], ...joined];
  const parts = [clusterId, spec.firstControlPlanes ?? 1, ...workerNames, ...workerNumbers, ...addresses, ...numbered];
  return parts.every((each) => /^[a-z0-9][a-z0-9.-]*$/.test(String(each))) && spec.slice <= 255 &&
    (spec.joined === undefined || own !== undefined) && spec.store === undefined;
}
