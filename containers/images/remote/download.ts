import type { Archives, Hash } from "../../../platform/archives.ts";
import { type Disk, DiskError, type DiskFile, type Timers } from "../../../platform/mod.ts";
import type { Descriptor } from "../documents.ts";
import { digestOf } from "../digest.ts";
import { downloadStallMs, maxStalledDownloads, readChunkBytes } from "../limits.ts";
import { ImageError } from "../types.ts";

export interface DownloadDeps {
  readonly disk: Disk;
  readonly timers: Timers;
  readonly archives: Archives;
}

export interface DownloadOptions {
  readonly descriptor: Descriptor;
  /** The file to download into. Data left by an earlier attempt is reused. */
  readonly partial: string;
  /** Requests the blob starting at `fromByte`. */
  readonly open: (fromByte: number, signal: AbortSignal) => Promise<Response>;
  readonly onBytes: (count: number) => void;
  readonly signal?: AbortSignal | undefined;
}

/** Downloads a blob into a file, resuming after lost connections and verifying the digest. @throws {ImageError} */
export async function downloadBlob(parts: DownloadDeps, options: DownloadOptions): Promise<void> {
  const { digest, size } = options.descriptor;
  const file = await parts.disk.open(options.partial, { create: true });
  const hash = parts.archives.sha256();
  try {
    let receivedBytes = await rehash(file, hash, size);
    options.onBytes(receivedBytes);
    for (let stalledAttempts = 0; receivedBytes < size;) {
      const before = receivedBytes;
      receivedBytes = await receive(parts, options, { file, hash, have: receivedBytes });
      stalledAttempts = receivedBytes > before ? 0 : stalledAttempts + 1;
      if (stalledAttempts >= maxStalledDownloads) {
        throw new ImageError(
          "unreachable",
          `the download of ${digest} broke off at byte ${receivedBytes} of ${size}, again and again`,
        );
      }
    }
    const found = digestOf(hash);
    if (found !== digest) {
      await file.truncate(0); // Otherwise the next attempt would resume from the corrupt data.
      throw new ImageError(
        "damaged",
        `unexpected commit digest ${found}, expected ${digest}: the registry sent something else`,
      );
    }
    // A blob that a power failure has torn would not be fetched again, and a layer may be unpacked already.
    await file.sync();
  } catch (error) {
    // The disk is full, so free the space taken by the partial blob.
    if (error instanceof DiskError && error.kind === "noSpace") await file.truncate(0);
    throw error;
  } finally {
    file.close();
  }
}

/** Hashes a partial download, so that it can be resumed. A file that is longer than the blob is discarded. */
async function rehash(file: DiskFile, hash: Hash, size: number): Promise<number> {
  const receivedBytes = await file.size();
  if (receivedBytes > size) await file.truncate(0);
  if (receivedBytes > size || receivedBytes === 0) return 0;
  for (let at = 0; at < receivedBytes;) {
    const piece = await file.readAt(at, readChunkBytes);
    if (piece.length === 0) throw new DiskError("io", `${file.path} became shorter while it was read`);
    hash.update(piece);
    at += piece.length;
  }
  return receivedBytes;
}

/** Makes one download attempt. @return the total bytes stored when the connection closed or failed */
async function receive(
  { timers }: DownloadDeps,
  { descriptor: { digest, size }, open, onBytes, signal }: DownloadOptions,
  { file, hash, have }: { readonly file: DiskFile; readonly hash: Hash; have: number },
): Promise<number> {
  const stall = new AbortController();
  let timer = timers.schedule(downloadStallMs, () => stall.abort());
  const combinedSignal = signal === undefined ? stall.signal : AbortSignal.any([signal, stall.signal]);
  try {
    const response = await open(have, combinedSignal);
    // A server that ignores Range sends the whole blob, so skip the bytes already stored.
    let skip = response.status === 206 ? 0 : have;
    let timerResetAtBytes = have;
    for await (const chunk of response.body ?? []) {
      const bytes = chunk.subarray(skip);
      skip -= chunk.length - bytes.length;
      if (have + bytes.length > size) {
        throw new ImageError("damaged", `${digest} is longer than the ${size} bytes that the manifest says`);
      }
      if (bytes.length === 0) continue;
      hash.update(bytes);
      await file.writeAt(have, bytes);
      have += bytes.length;
      onBytes(bytes.length);
      if (have - timerResetAtBytes < readChunkBytes) continue; // Reset the stall timer only once per megabyte.
      timerResetAtBytes = have;
      timer.cancel();
      timer = timers.schedule(downloadStallMs, () => stall.abort());
    }
  } catch (error) {
    signal?.throwIfAborted();
    if (error instanceof ImageError || error instanceof DiskError) throw error;
  } finally {
    timer.cancel();
  }
  return have;
}
