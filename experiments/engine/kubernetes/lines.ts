import { createInterface } from "node:readline";
import { Readable } from "node:stream";

export function linesOf(stream: ReadableStream<Uint8Array>): AsyncIterableIterator<string> {
  return createInterface({ input: Readable.from(stream), crlfDelay: Infinity })[Symbol.asyncIterator]();
}
