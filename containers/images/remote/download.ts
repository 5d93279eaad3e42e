import type { Archives, Hash } from "../../../platform/archives.ts";
import { type Disk, DiskError, type DiskFile, type Timers } from "../../../platform/mod.ts";
import type { Descriptor } from "../documents.ts";
import { digestOf } from "../digest.ts";
import { downloadStallMs, maxStalledDownloads, readChunkBytes } from "../limits.ts";
import { ImageError } from "../types.ts";

export interface DownloadParts {
  readonly disk: Disk;
  readonly timers: Timers;
  readonly archives: Archives;
}

export interface Download {
  readonly descriptor: Descriptor;
  /** Where it grows; what an earlier attempt has left there is used. */
  readonly partial: string;
  /** Asks for the rest of it. */
  readonly open: (fromByte: number, signal: AbortSignal) => Promise<Response>;
  readonly onBytes: (count: number) => void;
  readonly signal?: AbortSignal | undefined;
}

/** One blob into one file, its digest checked on the way; goes on where a connection has broken off. @throws {ImageError} */
export async function download(parts: DownloadParts, options: Download): Promise<void> {
  const { digest, size } = options.descriptor;
  const file = await parts.disk.open(options.partial, { create: true });
  const hash = parts.archives.sha256();
  try {
    let have = await rehash(file, hash, size);
    options.onBytes(have);
    for (let stalled = 0; have < size;) {
      const before = have;
      have = await receive(parts, options, { file, hash, have });
      stalled = have > before ? 0 : stalled + 1;
      if (stalled >= maxStalledDownloads) {
        throw new ImageError(
          "unreachable",
          `the download of ${digest} broke off at byte ${have} of ${size}, again and again`,
        );
      }
    }
    const found = digestOf(hash);
    if (found !== digest) {
      await file.truncate(0); // or the next attempt would go on with it
      throw new ImageError(
        "damaged",
        `unexpected commit digest ${found}, expected ${digest}: the registry sent something else`,
      );
    }
  } catch (error) {
    // Half of a blob must not hold the last of the disk, which others need.
    if (error instanceof DiskError && error.kind === "noSpace") await file.truncate(0);
    throw error;
  } finally {
    file.close();
  }
}

/** Hashes a partial download, so that it can be resumed. A file that is longer than the blob is discarded. */
async function rehash(file: DiskFile, hash: Hash, size: number): Promise<number> {
  const have = await file.size();
  if (have > size) await file.truncate(0);
  if (have > size || have === 0) return 0;
  for (let at = 0; at < have;) {
    const piece = await file.readAt(at, readChunkBytes);
    if (piece.length === 0) throw new DiskError("io", `${file.path} became shorter while it was read`);
    hash.update(piece);
    at += piece.length;
  }
  return have;
}

/** @return how much there is when the connection has ended, in whichever way */
async function receive(
  { timers }: DownloadParts,
  { descriptor: { digest, size }, open, onBytes, signal }: Download,
  { file, hash, have }: { readonly file: DiskFile; readonly hash: Hash; have: number },
): Promise<number> {
  const quiet = new AbortController();
  let timer = timers.schedule(downloadStallMs, () => quiet.abort());
  const both = signal === undefined ? quiet.signal : AbortSignal.any([signal, quiet.signal]);
  try {
    const response = await open(have, both);
    // Some servers know no ranges and send all of it: what we have is passed over.
    let skip = response.status === 206 ? 0 : have;
    let heardAtBytes = have;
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
      if (have - heardAtBytes < readChunkBytes) continue; // a timer for each megabyte is enough
      heardAtBytes = have;
      timer.cancel();
      timer = timers.schedule(downloadStallMs, () => quiet.abort());
    }
  } catch (error) {
    signal?.throwIfAborted();
    if (error instanceof ImageError || error instanceof DiskError) throw error;
  } finally {
    timer.cancel();
  }
  return have;
}
