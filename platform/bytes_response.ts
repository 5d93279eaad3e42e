import { concatBytes, emptyBytes } from "../base/bytes.ts";

/** A response with a fully buffered body. A server can send `whole` directly and avoid the cost of a stream. */
export class BytesResponse extends Response {
  readonly whole: Uint8Array<ArrayBuffer>;

  constructor(bytes: Uint8Array<ArrayBuffer>, init: ResponseInit) {
    super(bytes, init);
    this.whole = bytes;
  }
}

/** Creates a buffered response. Empty `bytes` become a null body, which statuses such as 204 require. */
export function bufferedResponse(
  bytes: Uint8Array<ArrayBuffer>,
  { status = 200, headers = [] }: ResponseInit,
): Response {
  return bytes.length === 0 ? new Response(null, { status, headers }) : new BytesResponse(bytes, { status, headers });
}

export async function readWholeBody(response: Response): Promise<Uint8Array<ArrayBuffer>> {
  if (response instanceof BytesResponse) return response.whole;
  return response.body === null ? emptyBytes : new Uint8Array(await response.arrayBuffer());
}

/** Keeps a body in parts, so that a large list is never concatenated. As a Response, it streams about `chunkBytes`. */
export class PartsResponse extends Response {
  readonly parts: readonly Uint8Array[];
  readonly length: number;

  constructor(parts: readonly Uint8Array[], chunkBytes: number, init: ResponseInit) {
    super(streamOf(parts, chunkBytes), init);
    this.parts = parts;
    this.length = parts.reduce((sum, part) => sum + part.length, 0);
  }
}

function streamOf(parts: readonly Uint8Array[], chunkBytes: number): ReadableStream<Uint8Array<ArrayBuffer>> {
  let at = 0;
  return new ReadableStream<Uint8Array<ArrayBuffer>>({
    pull(controller) {
      const chunk: Uint8Array[] = [];
      let size = 0;
      while (at < parts.length && size < chunkBytes) {
        const part = parts[at++] as Uint8Array;
        chunk.push(part);
        size += part.length;
      }
      if (size > 0) controller.enqueue(concatBytes(chunk));
      if (at >= parts.length) controller.close();
    },
  }, { highWaterMark: 0 });
}

/** A request with a fully buffered body. Reading `whole` avoids the stream that accessing `body` creates. */
export class BytesRequest extends Request {
  readonly whole: Uint8Array<ArrayBuffer>;

  constructor(url: string, bytes: Uint8Array<ArrayBuffer>, init: RequestInit) {
    super(url, { ...init, body: bytes });
    this.whole = bytes;
  }
}
