import { maxKeptReplies, plainUdpBytes } from "../limits.ts";
import { type Message, recordTypes } from "./message.ts";

/** A reply as it was sent, and whatever its sender wants to know of it again. */
export interface KeptReply<T> {
  readonly bytes: Uint8Array;
  readonly note: T;
}

/**
 * Replies of this server's own knowledge, by the bytes of their query. It is no cache by time: all are forgotten when
 * anything changes that they could be made of, which `version` counts.
 */
export class Replies<T> {
  readonly #kept = new Map<string, KeptReply<T>>();
  #version = 0;

  /** With the id of this query; its bytes are good until the next call. */
  get(query: Uint8Array, version: number): KeptReply<T> | undefined {
    if (version !== this.#version) this.#kept.clear();
    this.#version = version;
    const reply = query.length > plainUdpBytes ? undefined : this.#kept.get(keyOf(query));
    if (reply !== undefined) [reply.bytes[0] = 0, reply.bytes[1] = 0] = query;
    return reply;
  }

  /** @param version when the query came */
  put(
    query: Uint8Array,
    version: number,
    said: Pick<Message, "isAuthoritative" | "answers">,
    reply: KeptReply<T>,
  ): void {
    // Several addresses are shuffled each time, and an alias may lead to what others know.
    const isFixed = said.isAuthoritative && said.answers.length <= 1 && said.answers[0]?.type !== recordTypes.CNAME;
    if (!isFixed || version !== this.#version || query.length + reply.bytes.length > plainUdpBytes) return;
    if (this.#kept.size >= maxKeptReplies) this.#kept.clear();
    this.#kept.set(keyOf(query), { bytes: reply.bytes.slice(), note: reply.note });
  }
}

/** All but the id. */
function keyOf(query: Uint8Array): string {
  const key: string = Reflect.apply(String.fromCharCode, null, query);
  return key.slice(2);
}
