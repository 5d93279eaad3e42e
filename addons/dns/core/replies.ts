import { maxCachedReplies, plainUdpBytes } from "../limits.ts";
import { type Message, recordTypes } from "./message.ts";

/** An encoded reply, with caller-defined data that is returned on a cache hit. */
export interface CachedReply<T> {
  readonly bytes: Uint8Array;
  readonly note: T;
}

/** Caches the server's own replies by query bytes, without a TTL: a new `version` of the source data clears all. */
export class ReplyCache<T> {
  readonly #entries = new Map<string, CachedReply<T>>();
  #version = 0;

  /** Returns the cached reply with this query's ID patched in. Its bytes are valid until the next call. */
  get(query: Uint8Array, version: number): CachedReply<T> | undefined {
    if (version !== this.#version) this.#entries.clear();
    this.#version = version;
    const reply = query.length > plainUdpBytes ? undefined : this.#entries.get(keyOf(query));
    if (reply !== undefined) [reply.bytes[0] = 0, reply.bytes[1] = 0] = query;
    return reply;
  }

  /** @param version the data version at the time the query arrived */
  put(
    query: Uint8Array,
    version: number,
    said: Pick<Message, "answers"> & { readonly isReusable?: boolean },
    reply: CachedReply<T>,
  ): void {
    // Multiple addresses are shuffled per response, and a CNAME may resolve through an upstream server.
    const isCacheable = said.isReusable && said.answers.length <= 1 && said.answers[0]?.type !== recordTypes.CNAME;
    if (!isCacheable || version !== this.#version || query.length + reply.bytes.length > plainUdpBytes) return;
    if (this.#entries.size >= maxCachedReplies) this.#entries.clear();
    this.#entries.set(keyOf(query), { bytes: reply.bytes.slice(), note: reply.note });
  }
}

/** Returns the query's bytes without its ID. */
function keyOf(query: Uint8Array): string {
  const key: string = Reflect.apply(String.fromCharCode, null, query);
  return key.slice(2);
}
