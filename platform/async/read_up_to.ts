import { concatBytes } from "../../base/bytes.ts";

/** Reads a whole body. If it is longer than `maxBytes`, cancels the stream and returns null. */
export async function readUpTo(
  body: AsyncIterable<Uint8Array> | null,
  maxBytes: number,
): Promise<Uint8Array<ArrayBuffer> | null> {
  const chunks: Uint8Array[] = [];
  let length = 0;
  for await (const chunk of body ?? []) {
    length += chunk.length;
    if (length > maxBytes) return null;
    chunks.push(chunk);
  }
  return concatBytes(chunks);
}
