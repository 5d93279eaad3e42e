import assert from "node:assert/strict";
import { AnswerCache } from "./cache.ts";
import { buildQuery, type Message, rcodes, type ResourceRecord } from "./message.ts";
import { addressRecord, soaRecord } from "./records.ts";
import type { CacheSettings } from "./settings.ts";

const kept = { capacity: 2, maxSeconds: 30, minSeconds: 0, disabled: [["local"]] };
const settings: CacheSettings = {
  zones: [[]],
  success: kept,
  denial: kept,
  failureSeconds: 5,
  staleSeconds: 0,
  verifiesStale: false,
};
const at = (now: number) => ({ now: now * 1000, dnssecOk: false });

function ask(name: string) {
  return { name: name.split("."), type: 1, class: 1 };
}

function answer(name: string, more: Partial<Message> = {}): Message {
  const answers = [addressRecord(name.split("."), "192.0.2.1", 300) as ResourceRecord];
  return { ...buildQuery(1, ask(name), null), isResponse: true, answers, ...more };
}

Deno.test("AnswerCache serves the remaining TTL, and an expired answer as stale, also after a failure", () => {
  const cache = new AnswerCache({ ...settings, staleSeconds: 60 }, { maxBytes: 1000 });
  const found = (second: number) => {
    const hit = cache.get(ask("A.org"), at(second));
    return hit && [hit.message.answers[0]?.ttlSeconds, hit.isStale];
  };
  cache.put(ask("a.org"), answer("a.org"), { ...at(0), bytes: 50 });
  assert.equal(cache.get(ask("a.org"), { ...at(0), checkingDisabled: true }), null);
  cache.put(ask("a.org"), answer("a.org", { rcode: rcodes.serverFailure, answers: [] }), { ...at(30), bytes: 50 });
  assert.deepEqual([20, 30, 89, 90].map(found), [[10, false], [0, true], [0, true], null]);
  cache.put(ask("a.local"), answer("a.local"), { ...at(0), bytes: 50 });
  assert.equal(cache.get(ask("a.local"), at(1)), null);
});

Deno.test("AnswerCache caches NXDOMAIN as long as the zone's SOA allows, and not without an SOA", () => {
  const cache = new AnswerCache(settings, { maxBytes: 1000 });
  const missing = { rcode: rcodes.nameError, answers: [] };
  cache.put(ask("a.org"), answer("a.org", { ...missing, authorities: [soaRecord(["org"], 1, 8)] }), {
    ...at(0),
    bytes: 50,
  });
  cache.put(ask("b.org"), answer("b.org", missing), { ...at(0), bytes: 50 });
  assert.equal(cache.get(ask("a.org"), at(7))?.message.rcode, rcodes.nameError);
  assert.equal(cache.get(ask("a.org"), at(8)), null);
  assert.equal(cache.get(ask("b.org"), at(1)), null);
});

Deno.test("AnswerCache evicts the least recently used answers, by count and by bytes", () => {
  const cache = new AnswerCache(settings, { maxBytes: 100 });
  for (const name of ["a.org", "b.org"]) cache.put(ask(name), answer(name), { ...at(0), bytes: 40 });
  cache.get(ask("a.org"), at(1));
  cache.put(ask("c.org"), answer("c.org"), { ...at(1), bytes: 40 });
  assert.deepEqual(["a.org", "b.org", "c.org"].map((name) => cache.get(ask(name), at(2)) !== null), [
    true,
    false,
    true,
  ]);
  cache.put(ask("d.org"), answer("d.org"), { ...at(2), bytes: 90 });
  assert.equal(cache.size, 1);
});
