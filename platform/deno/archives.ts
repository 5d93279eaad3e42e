import { createHash } from "node:crypto";
import { pipeline, Readable, type Transform } from "node:stream";
import zlib from "node:zlib";
import type { Archives } from "../archives.ts";
import { openFileTree } from "./file_tree.ts";
import { zstdFrames } from "./zstd_frames.ts";

/** Large chunks reduce the per-call overhead of zlib: 275 MB take 0.8 s, half as long as with 16 KB chunks. */
const chunkSize = 256 * 1024;

function piped(bytes: AsyncIterable<Uint8Array>, through: Transform): AsyncIterable<Uint8Array> {
  pipeline(Readable.from(bytes), through, () => {});
  return through;
}

/** Decompresses frame by frame, because Deno stops after the first frame and zstd:chunked has one per file. */
async function* unzstd(bytes: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  for await (const frame of zstdFrames(bytes)) yield* piped(frame, zlib.createZstdDecompress({ chunkSize }));
}

export const archives: Archives = {
  sha256() {
    const hash = createHash("sha256");
    return { update: (bytes) => void hash.update(bytes), digest: () => new Uint8Array(hash.digest()) };
  },
  decompress(bytes, compression) {
    if (compression === "none") return bytes;
    return compression === "gzip" ? piped(bytes, zlib.createGunzip({ chunkSize })) : unzstd(bytes);
  },
  compress(bytes, compression) {
    if (compression === "none") return bytes;
    return piped(
      bytes,
      compression === "gzip" ? zlib.createGzip({ chunkSize }) : zlib.createZstdCompress({ chunkSize }),
    );
  },
  openTree: openFileTree,
};
