/**
 * The part of the Fetch standard's `Request` and `Response` that the cluster's components use. A browser's own classes
 * read a body in real time, which the simulator cannot repeat. They also drop headers that a page may not send, and
 * Firefox's requests have no `body`. These do all their work in microtasks.
 */
import { concatBytes, emptyBytes, fromUtf8, utf8 } from "../../base/bytes.ts";

type Bytes = Uint8Array<ArrayBuffer>;

/** The statuses whose response must have no body. */
const nullBodyStatuses: readonly number[] = [204, 205, 304];

/** Requests and responses share this base class, as they share the standard's Body mixin. */
class Body {
  readonly headers: Headers;
  /** Bytes become a stream only when `body` is read. */
  #content: Bytes | ReadableStream<Bytes> | null;
  #isUsed = false;

  constructor(content: BodyInit | null, headers: HeadersInit | undefined) {
    this.headers = new Headers(headers);
    this.#content = content === null || content instanceof ReadableStream ? content : bytesOf(content);
    if (typeof content === "string" && !this.headers.has("content-type")) {
      this.headers.set("content-type", "text/plain;charset=UTF-8");
    }
  }

  get body(): ReadableStream<Bytes> | null {
    if (this.#content instanceof Uint8Array) this.#content = streamOf(this.#isUsed ? emptyBytes : this.#content);
    return this.#content;
  }

  async arrayBuffer(): Promise<ArrayBuffer> {
    return (await this.bytes()).slice().buffer;
  }

  async bytes(): Promise<Bytes> {
    const content = this.#content;
    if (content === null) return emptyBytes;
    if (this.#isUsed) throw new TypeError("The body has been read already");
    this.#isUsed = true;
    if (content instanceof Uint8Array) return content;
    const reader = content.getReader();
    const chunks: Bytes[] = [];
    for (let next = await reader.read(); !next.done; next = await reader.read()) chunks.push(next.value);
    return concatBytes(chunks);
  }

  async text(): Promise<string> {
    return fromUtf8(await this.bytes());
  }

  async json(): Promise<unknown> {
    return JSON.parse(fromUtf8(await this.bytes()));
  }
}

export class SimRequest extends Body {
  readonly url: string;
  readonly method: string;
  #signal: AbortSignal | undefined;

  constructor(url: string | URL, { method = "GET", headers, body = null, signal }: RequestInit = {}) {
    super(body, headers);
    this.url = new URL(url).href;
    this.method = method;
    this.#signal = signal ?? undefined;
    if (body !== null && (method === "GET" || method === "HEAD")) throw new TypeError(`A ${method} has no body`);
  }

  get signal(): AbortSignal {
    return this.#signal ??= new AbortController().signal;
  }
}

export class SimResponse extends Body {
  readonly status: number;
  readonly statusText: string;

  constructor(body: BodyInit | null = null, { status = 200, statusText = "", headers }: ResponseInit = {}) {
    super(body, headers);
    this.status = status;
    this.statusText = statusText;
    if (body !== null && nullBodyStatuses.includes(status)) throw new TypeError(`Status ${status} has no body`);
  }

  static json(value: unknown, init?: ResponseInit): SimResponse {
    const response = new SimResponse(utf8(JSON.stringify(value)), init);
    if (!response.headers.has("content-type")) response.headers.set("content-type", "application/json");
    return response;
  }

  get ok(): boolean {
    return this.status >= 200 && this.status < 300;
  }
}

/** Returns a copy, because the caller may reuse its buffer. */
function bytesOf(content: Exclude<BodyInit, ReadableStream>): Bytes {
  if (typeof content === "string") return utf8(content);
  if (content instanceof Uint8Array) return new Uint8Array(content);
  if (content instanceof ArrayBuffer) return new Uint8Array(content.slice());
  throw new TypeError("A body in the simulator is a string, bytes or a stream");
}

function streamOf(bytes: Bytes): ReadableStream<Bytes> {
  return new ReadableStream({
    start(controller) {
      if (bytes.length > 0) controller.enqueue(bytes);
      controller.close();
    },
  });
}
