import { concatBytes } from "../base/bytes.ts";

/**
 * A response whose whole body is at hand. A server that writes its own frames takes `whole` as it is, with its
 * length, where reading it out of a stream again would cost more than sending it.
 */
export class BytesResponse extends Response {
  readonly whole: Uint8Array<ArrayBuffer>;

  constructor(bytes: Uint8Array<ArrayBuffer>, init: ResponseInit) {
    super(bytes, init);
    this.whole = bytes;
  }
}

/** No bytes are no body, which some statuses demand. */
export function wholeResponse(bytes: Uint8Array<ArrayBuffer>, { status = 200, headers = [] }: ResponseInit): Response {
  return bytes.length === 0 ? new Response(null, { status, headers }) : new BytesResponse(bytes, { status, headers });
}

export async function wholeBody(response: Response): Promise<Uint8Array<ArrayBuffer>> {
  return response instanceof BytesResponse ? response.whole : new Uint8Array(await response.arrayBuffer());
}

/**
 * The same for a body in several parts, which are never put together: a list of everything. Where it is read as any
 * Response, it streams in chunks of about `chunkBytes`.
 */
export class PartsResponse extends Response {
  readonly parts: readonly Uint8Array[];
  /** The total length of all parts. */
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

/** A request whose whole body is at hand. Asking any Request for its `body` makes a stream, which `whole` spares. */
export class BytesRequest extends Request {
  readonly whole: Uint8Array<ArrayBuffer>;

  constructor(url: string, bytes: Uint8Array<ArrayBuffer>, init: RequestInit) {
    super(url, { ...init, body: bytes });
    this.whole = bytes;
  }
}
