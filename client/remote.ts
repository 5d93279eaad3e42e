/** The rules for a cluster behind a link that may be slow or unreliable. They follow client-go's `rest` package. */
import { concatBytes } from "../base/bytes.ts";
import { NetworkError } from "../platform/mod.ts";
import { TransportError } from "./errors.ts";
import * as limits from "./limits.ts";
import { chunksOf } from "./wire.ts";

/** Returns how long the server asks the client to wait before it repeats a request, or null if the response is final. */
export function remoteRetryAfterMs({ status, headers }: Response): number | null {
  const seconds = headers.get("retry-after") ?? "";
  if (status !== 429 && status < 500 || !/^\d+$/.test(seconds)) return null;
  return Math.min(Number(seconds), limits.maxRemoteRetryAfterSeconds) * 1000;
}

/** Whether the connection of a request broke, and sending that again cannot repeat a write. */
export function mayResend(error: unknown): boolean {
  return error instanceof TransportError && error.outcome === "notSent" && error.cause instanceof NetworkError &&
    error.cause.dropped;
}

/** Reads a whole body, and calls `onProgress` after its headers and after each chunk. */
export async function readWithProgress(response: Response, onProgress: () => void): Promise<Uint8Array<ArrayBuffer>> {
  const chunks: Uint8Array[] = [];
  let length = 0;
  onProgress();
  for await (const chunk of chunksOf(response.body)) {
    if ((length += chunk.length) > limits.maxRemoteResponseBytes) {
      throw new NetworkError(`The response is longer than ${limits.maxRemoteResponseBytes / 2 ** 20} MiB`);
    }
    chunks.push(chunk);
    onProgress();
  }
  return concatBytes(chunks);
}
