import { type Message, type Question, rcodes, recordTypes, type ResourceRecord } from "./message.ts";
import { isInAnyZone, nameKey } from "./names.ts";
import type { CacheLimits, CacheSettings } from "./settings.ts";

interface CacheEntry {
  readonly message: Message;
  readonly bytes: number;
  readonly storedAt: number;
  readonly expiresAt: number;
}

export interface CacheBounds {
  readonly maxBytes: number;
}

/** Caches upstream responses until their TTL expires. The caller supplies all times, in milliseconds. */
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

  /** @param stale also return an expired entry, if the settings allow it; used when no upstream responds */
  get(question: Question, { now, dnssecOk, stale = false }: { now: number; dnssecOk: boolean; stale?: boolean }) {
    const key = keyOf(question, dnssecOk);
    for (const entries of [this.#entries.success, this.#entries.denial]) {
      const found = entries.get(key);
      if (found === undefined) continue;
      const isExpired = now >= found.expiresAt;
      if (isExpired && !(stale && now < found.expiresAt + this.#settings.staleSeconds * 1000)) continue;
      entries.delete(key);
      entries.set(key, found);
      return withReducedTtls(found.message, isExpired ? null : Math.floor((now - found.storedAt) / 1000));
    }
    return null;
  }

  /** @param bytes the message's encoded size */
  put(
    question: Question,
    message: Message,
    { now, dnssecOk, bytes }: { now: number; dnssecOk: boolean; bytes: number },
  ) {
    const isFailure = message.rcode === rcodes.serverFailure;
    const isSuccess = message.rcode === rcodes.noError && message.answers.length > 0;
    if (message.isTruncated || !(isFailure || message.rcode === rcodes.noError || message.rcode === rcodes.nameError)) {
      return;
    }
    const rules = isSuccess ? this.#settings.success : this.#settings.denial;
    if (!isInAnyZone(question.name, this.#settings.zones) || isInAnyZone(question.name, rules.disabled)) return;
    const seconds = isFailure ? this.#settings.failureSeconds : lifetime(message, isSuccess, rules);
    if (seconds <= 0) return;
    const key = keyOf(question, dnssecOk);
    this.#drop(this.#entries.success, key);
    this.#drop(this.#entries.denial, key);
    const kept = isSuccess ? this.#entries.success : this.#entries.denial;
    kept.set(key, { message, bytes, storedAt: now, expiresAt: now + seconds * 1000 });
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

function keyOf({ name, type, class: questionClass }: Question, dnssecOk: boolean): string {
  return `${nameKey(name)} ${type} ${questionClass} ${dnssecOk}`;
}

/** Returns the cache lifetime in seconds. Negative responses take it from the SOA record (RFC 2308 section 5). */
function lifetime(message: Message, isSuccess: boolean, { minSeconds, maxSeconds }: CacheLimits): number {
  const soa = message.authorities.find(({ type }) => type === recordTypes.SOA);
  if (!isSuccess && soa === undefined) return 0;
  const ttls = (isSuccess ? message.answers : soa === undefined ? [] : [soa]).map(({ ttlSeconds }) => ttlSeconds);
  const numbers = soa?.data.at(-1);
  if (!isSuccess && numbers instanceof Uint8Array) {
    ttls.push(numbers.subarray(-4).reduce((sum, byte) => sum * 256 + byte, 0));
  }
  return Math.min(maxSeconds, Math.max(minSeconds, Math.min(...ttls)));
}

/** Reduces the TTLs by the message's age. @param seconds the age, or null for a stale entry, which gets TTL 0 */
function withReducedTtls(message: Message, seconds: number | null): Message {
  const age = (records: readonly ResourceRecord[]) =>
    records.map((record) => ({
      ...record,
      ttlSeconds: seconds === null ? 0 : Math.max(0, record.ttlSeconds - seconds),
    }));
  return {
    ...message,
    answers: age(message.answers),
    authorities: age(message.authorities),
    additionals: age(message.additionals),
  };
}
