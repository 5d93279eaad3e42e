import { concatBytes } from "../../base/bytes.ts";

/** Splits a zstd stream into its frames, for a decompressor that stops after one. @see RFC 8878 section 3.1 */

const frameMagic = 0xfd2fb528;
const skippableMagic = 0x184d2a50;
const runLengthBlock = 1;
const skipStepBytes = 64 * 1024;

/** Yields the data frames in order. Read each one fully before the next. @throws Error if the input is not zstd */
export async function* zstdFrames(bytes: AsyncIterable<Uint8Array>): AsyncGenerator<AsyncIterable<Uint8Array>> {
  const source = new Source(bytes);
  try {
    while (await source.has(1)) {
      const magic = await source.take(4);
      if (littleEndian(magic) === frameMagic) yield frame(magic, source);
      else if (littleEndian(magic) >>> 4 === skippableMagic >>> 4) {
        for (let left = littleEndian(await source.take(4)); left > 0; left -= skipStepBytes) {
          await source.take(Math.min(left, skipStepBytes));
        }
      } else throw new Error("there is no zstd frame where one should begin");
    }
  } finally {
    await source.close();
  }
}

async function* frame(magic: Uint8Array, source: Source): AsyncGenerator<Uint8Array> {
  const [descriptor = 0] = await source.take(1);
  const singleSegment = descriptor >> 5 & 1;
  const dictionaryBytes = [0, 1, 2, 4][descriptor & 3] ?? 0;
  const sizeBytes = [singleSegment, 2, 4, 8][descriptor >> 6] ?? 0;
  const checksumBytes = descriptor & 4;
  let head = [magic, Uint8Array.of(descriptor), await source.take(1 - singleSegment + dictionaryBytes + sizeBytes)];
  for (let isLast = false; !isLast; head = []) {
    const header = await source.take(3);
    const bits = littleEndian(header);
    isLast = (bits & 1) === 1;
    // Include the checksum with the last block, because the decompressor may stop reading after it.
    const length = ((bits >> 1 & 3) === runLengthBlock ? 1 : bits >> 3) + (isLast ? checksumBytes : 0);
    yield concatBytes([...head, header, await source.take(length)]);
  }
}

function littleEndian(bytes: Uint8Array): number {
  return bytes.reduceRight((value, byte) => value * 256 + byte, 0);
}

class Source {
  readonly #chunks: AsyncIterator<Uint8Array>;
  #buffer: Uint8Array = new Uint8Array();

  constructor(bytes: AsyncIterable<Uint8Array>) {
    this.#chunks = bytes[Symbol.asyncIterator]();
  }

  async has(length: number): Promise<boolean> {
    const parts = [this.#buffer];
    for (let total = this.#buffer.length; total < length;) {
      const next = await this.#chunks.next();
      if (next.done) return false;
      parts.push(next.value);
      total += next.value.length;
    }
    if (parts.length > 1) this.#buffer = concatBytes(parts);
    return true;
  }

  async take(length: number): Promise<Uint8Array> {
    if (!await this.has(length)) throw new Error("the zstd stream breaks off");
    const taken = this.#buffer.subarray(0, length);
    this.#buffer = this.#buffer.subarray(length);
    return taken;
  }

  async close(): Promise<void> {
    await this.#chunks.return?.();
  }
}
