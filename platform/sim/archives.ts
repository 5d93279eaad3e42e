import { createHash } from "node:crypto";
import zlib from "node:zlib";
import { concatBytes } from "../../base/bytes.ts";
import type { Archives, FileTree } from "../archives.ts";
import { createSimTree } from "./file_tree.ts";

/** Buffers the input and transforms it synchronously, because zlib's streams would run outside virtual time. */
async function* transformed(
  bytes: AsyncIterable<Uint8Array>,
  change: (all: Uint8Array) => Uint8Array,
): AsyncGenerator<Uint8Array> {
  yield change(concatBytes(await Array.fromAsync(bytes)));
}

/** @param trees the file trees by directory. Missing ones are added when first opened. */
export function createSimArchives(trees: Map<string, FileTree> = new Map()): Archives {
  return {
    sha256() {
      const hash = createHash("sha256");
      return { update: (bytes) => void hash.update(bytes), digest: () => new Uint8Array(hash.digest()) };
    },
    decompress(bytes, compression) {
      if (compression === "none") return bytes;
      return transformed(bytes, compression === "gzip" ? zlib.gunzipSync : zlib.zstdDecompressSync);
    },
    compress(bytes, compression) {
      if (compression === "none") return bytes;
      return transformed(bytes, compression === "gzip" ? zlib.gzipSync : zlib.zstdCompressSync);
    },
    openTree(directory) {
      return trees.getOrInsertComputed(directory, () => createSimTree({ privileged: true }));
    },
  };
}
