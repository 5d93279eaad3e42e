import { type Message, type Question, rcodes, recordTypes, type ResourceRecord } from "./message.ts";
import { isInAnyZone, type Name, nameKey } from "./names.ts";
import type { CacheLimits, CacheSettings } from "./settings.ts";

interface CacheEntry {
  readonly message: Message;
  readonly bytes: number;
  readonly expiresAt: number;
}

export interface CacheBounds {
  readonly maxBytes: number;
}

/** The flags of a query that change its response, and the time in milliseconds. */
export interface CacheQuery {
  readonly now: number;
  readonly dnssecOk: boolean;
  readonly checkingDisabled?: boolean;
}

type Sections = Pick<Message, "rcode" | "answers" | "authorities" | "additionals">;

/** Caches upstream responses until their TTL expires. */
export class AnswerCache {
  readonly #settings: CacheSettings;
  readonly #maxBytes: number;
  /** Both maps are in LRU order. */
  readonly #entries = { success: new Map<string, CacheEntry>(), denial: new Map<string, CacheEntry>() };
  #bytes = 0;

  constructor(settings: CacheSettings, { maxBytes }: CacheBounds) {
    this.#settings = settings;
    this.#maxBytes = maxBytes;
  }

  get size(): number {
    return this.#entries.success.size + this.#entries.denial.size;
  }

  /** Returns a response with its remaining TTL. An expired one is returned, with 0, as long as the settings allow. */
  get(question: Question, query: CacheQuery): { message: Message; isStale: boolean } | null {
    const key = keyOf(question, query);
    for (const entries of [this.#entries.success, this.#entries.denial]) {
      const found = entries.get(key);
      if (found === undefined) continue;
      const staleSeconds = found.message.rcode === rcodes.serverFailure ? 0 : this.#settings.staleSeconds;
      if (query.now >= found.expiresAt + staleSeconds * 1000) continue;
      entries.delete(key);
      entries.set(key, found);
      const seconds = Math.max(0, Math.ceil((found.expiresAt - query.now) / 1000));
      return { message: withTtl(found.message, seconds), isStale: seconds === 0 };
    }
    return null;
  }

  /** Gives all records of a fresh response the TTL for which it would be cached, as CoreDNS does. */
  limit<T extends Sections>({ name }: Question, response: T): T {
    const rules = this.#settings[kindOf(response)];
    return limitsTtls(this.#settings, rules, name) ? withTtl(response, lifetime(response, rules)) : response;
  }

  /** @param query.bytes the message's encoded size */
  put(question: Question, message: Message, query: CacheQuery & { readonly bytes: number }): void {
    const { now, bytes } = query;
    const isFailure = message.rcode === rcodes.serverFailure;
    const kind = kindOf(message);
    // A denial says for how long it holds by its SOA record (RFC 2308 section 5).
    const isDenial = (message.rcode === rcodes.noError || message.rcode === rcodes.nameError) && hasSoa(message);
    if (message.isTruncated || !(isFailure || kind === "success" || isDenial)) return;
    const rules = this.#settings[kind];
    if (!isInAnyZone(question.name, this.#settings.zones) || isInAnyZone(question.name, rules.disabled)) return;
    const seconds = isFailure ? this.#settings.failureSeconds : lifetime(message, rules);
    // A failure must not replace a response that may still be served.
    if (seconds <= 0 || (isFailure && this.get(question, query) !== null)) return;
    const key = keyOf(question, query);
    this.#drop(this.#entries.success, key);
    this.#drop(this.#entries.denial, key);
    const kept = this.#entries[kind];
    kept.set(key, { message, bytes, expiresAt: now + seconds * 1000 });
    this.#bytes += bytes;
    while (kept.size > rules.capacity) this.#drop(kept, kept.keys().next().value);
    for (const each of [this.#entries.denial, this.#entries.success]) {
      while (this.#bytes > this.#maxBytes && each.size > 0) this.#drop(each, each.keys().next().value);
    }
  }

  #drop(kept: Map<string, CacheEntry>, key: string | undefined): void {
    if (key === undefined) return;
    this.#bytes -= kept.get(key)?.bytes ?? 0;
    kept.delete(key);
  }
}

/** Returns the TTL with which clients get a record that the server has made itself. */
export function limitedTtl(settings: CacheSettings | null, name: Name, ttlSeconds: number): number {
  if (settings === null || !limitsTtls(settings, settings.success, name)) return ttlSeconds;
  return within(settings.success, ttlSeconds);
}

function limitsTtls({ zones }: CacheSettings, { maxSeconds }: CacheLimits, name: Name): boolean {
  return maxSeconds > 0 && isInAnyZone(name, zones);
}

function within({ minSeconds, maxSeconds }: CacheLimits, seconds: number): number {
  return Math.min(maxSeconds, Math.max(minSeconds, seconds));
}

function keyOf({ name, type }: Question, { dnssecOk, checkingDisabled = false }: CacheQuery): string {
  return `${nameKey(name)} ${type} ${dnssecOk} ${checkingDisabled}`;
}

function hasSoa({ authorities }: Sections): boolean {
  return authorities.some(({ type }) => type === recordTypes.SOA);
}

/** An alias whose target has no record of the type counts as a denial. */
function kindOf(response: Sections): "success" | "denial" {
  const hasData = response.answers.some(({ type }) => type !== recordTypes.CNAME || !hasSoa(response));
  return response.rcode === rcodes.noError && hasData ? "success" : "denial";
}

/** Returns the cache lifetime in seconds, which is the lowest TTL of the records within the limits. */
function lifetime({ answers, authorities, additionals }: Sections, limits: CacheLimits): number {
  const lowest = Math.min(...[...answers, ...authorities, ...additionals].map(({ ttlSeconds }) => ttlSeconds));
  return within(limits, lowest);
}

function withTtl<T extends Sections>(response: T, ttlSeconds: number): T {
  const set = (records: readonly ResourceRecord[]) => records.map((record) => ({ ...record, ttlSeconds }));
  return {
    ...response,
    answers: set(response.answers),
    authorities: set(response.authorities),
    additionals: set(response.additionals),
  };
}
