import assert from "node:assert/strict";
import zlib from "node:zlib";
import { concatBytes } from "../../base/bytes.ts";
import { type Prng, prng } from "../../base/prng.ts";
import { archives } from "./archives.ts";

const skippable = Uint8Array.of(0x5e, 0x2a, 0x4d, 0x18, 2, 0, 0, 0, 1, 2);

/** Empty, run-length, compressed and raw blocks, with and without checksums and sizes. */
function draw(random: Prng): { plain: Uint8Array; packed: Uint8Array } {
  const parts = Array.from({ length: 1 + random.int(5) }, () => {
    const spread = [1, 4, 256][random.int(3)] ?? 1;
    return Uint8Array.from({ length: [0, 5, 300, 140_000][random.int(4)] ?? 0 }, () => random.int(spread));
  });
  const { ZSTD_c_checksumFlag: checksum, ZSTD_c_contentSizeFlag: size } = zlib.constants;
  const frames = parts.flatMap((part) => [
    ...random.int(3) === 0 ? [skippable] : [],
    zlib.zstdCompressSync(part, { params: { [checksum]: random.int(2), [size]: random.int(2) } }),
  ]);
  return { plain: concatBytes(parts), packed: concatBytes([...frames, ...random.int(2) === 0 ? [skippable] : []]) };
}

async function unpack(packed: Uint8Array, random: Prng): Promise<Uint8Array> {
  async function* pieces(): AsyncGenerator<Uint8Array> {
    for (let at = 0; at < packed.length;) yield packed.subarray(at, at += 1 + random.int(random.int(2) ? 7 : 50_000));
  }
  return concatBytes(await Array.fromAsync(archives.decompress(pieces(), "zstd")));
}

Deno.test("decompress() reads any sequence of zstd frames, however it is cut into pieces", async () => {
  const random = prng(1);
  for (let i = 0; i < 40; i++) {
    const { plain, packed } = draw(random);
    assert.equal((await unpack(packed, random)).toHex(), plain.toHex(), `case ${i}`);
  }
});

Deno.test("decompress() fails on a truncated zstd stream, and terminates on a corrupted one", async () => {
  const random = prng(2);
  for (let i = 0; i < 40; i++) {
    const { packed } = draw(random);
    await assert.rejects(unpack(packed.subarray(0, -1), random), /breaks off/);
    packed[random.int(Math.min(40, packed.length))] = random.int(256);
    await unpack(packed, random).catch((error) => assert.ok(error instanceof Error));
  }
});
