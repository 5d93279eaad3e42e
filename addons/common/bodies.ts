import { concatBytes } from "../../base/bytes.ts";

/** All of a body; null, without reading on, when it has more than `maxBytes`. */
export async function readUpTo(body: ReadableStream<Uint8Array> | null, maxBytes: number): Promise<Uint8Array | null> {
  const parts: Uint8Array[] = [];
  let bytes = 0;
  for await (const part of body ?? []) {
    if ((bytes += part.length) > maxBytes) return null;
    parts.push(part);
  }
  return concatBytes(parts);
}
