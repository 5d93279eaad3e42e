import { errorMessage } from "../../base/errors.ts";
import type { Archives, Compression } from "../../platform/archives.ts";
import { type Disk, DiskError } from "../../platform/mod.ts";
import { digestOf } from "./digest.ts";
import { LayerWriter } from "./layer_writer.ts";
import { readChunkBytes } from "./limits.ts";
import { TarReader } from "./tar/reader.ts";
import { TarError } from "./tar/types.ts";

export interface UnpackedLayer {
  /** The digest of the uncompressed tar archive, by which an image's configuration names the layer. */
  readonly diffId: string;
  readonly sizeBytes: number;
  /** The directories that have contents but no entry in the archive, parents first. */
  readonly implied: readonly string[];
}

/** Detects the compression from the first bytes, whatever the media type says. */
export function compressionOf(head: Uint8Array): Compression {
  if (head[0] === 0x1f && head[1] === 0x8b) return "gzip";
  const isSkippable = (head[0] ?? 0) >> 4 === 5 && head[1] === 0x2a && head[2] === 0x4d && head[3] === 0x18;
  return isSkippable || head[0] === 0x28 && head[1] === 0xb5 && head[2] === 0x2f && head[3] === 0xfd ? "zstd" : "none";
}

export async function* readChunks(disk: Disk, path: string, start = 0, end = Infinity): AsyncGenerator<Uint8Array> {
  const file = await disk.open(path, { readOnly: true });
  try {
    for (let at = start; at < end;) {
      const piece = await file.readAt(at, Math.min(readChunkBytes, end - at));
      if (piece.length === 0) return;
      at += piece.length;
      yield piece;
    }
  } finally {
    file.close();
  }
}

/** Extracts a layer's blob into an empty directory. @throws {TarError | DiskError} */
export async function unpackLayer(
  { disk, archives }: { readonly disk: Disk; readonly archives: Archives },
  { blob, directory }: { readonly blob: string; readonly directory: string },
): Promise<UnpackedLayer> {
  const tree = archives.openTree(directory);
  const writer = new LayerWriter(tree);
  const reader = new TarReader(writer);
  const hash = archives.sha256();
  try {
    for await (const piece of decompressed(archives, readChunks(disk, blob))) {
      hash.update(piece);
      reader.write(piece);
    }
    reader.finish();
    writer.finish();
    tree.sync(); // The content must be durable before the directory is renamed.
    return { diffId: digestOf(hash), sizeBytes: writer.sizeBytes, implied: writer.implied };
  } catch (error) {
    if (error instanceof TarError || error instanceof DiskError) throw error;
    throw new TarError(`The layer cannot be read: ${errorMessage(error)}`, { cause: error });
  } finally {
    writer.abandon();
    tree.close();
  }
}

/** Decompresses a stream in any supported format, and passes an uncompressed one through. */
export async function* decompressed(archives: Archives, pieces: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  const source = pieces[Symbol.asyncIterator]();
  const first = await source.next();
  if (first.done) return;
  yield* archives.decompress(prependChunk(first.value, source), compressionOf(first.value));
}

async function* prependChunk(
  first: Uint8Array,
  rest: AsyncIterator<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  try {
    yield first;
    for (let next = await rest.next(); !next.done; next = await rest.next()) yield next.value;
  } finally {
    await rest.return?.();
  }
}
