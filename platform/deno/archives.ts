import { createHash } from "node:crypto";
import { pipeline, Readable, type Transform } from "node:stream";
import zlib from "node:zlib";
import type { Archives } from "../archives.ts";
import { openFileTree } from "./file_tree.ts";
import { zstdFrames } from "./zstd_frames.ts";

/** Larger steps spend less on the way between zlib and us: 0.8 s for 275 MB, where 16 KB take twice as long. */
const chunkSize = 256 * 1024;

/** Pipes `bytes` through a transform. An error of either ends the iteration. */
function piped(bytes: AsyncIterable<Uint8Array>, through: Transform): AsyncIterable<Uint8Array> {
  pipeline(Readable.from(bytes), through, () => {});
  return through;
}

/** Deno's decompressor ends with the first frame, and zstd:chunked has one for each file. */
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
