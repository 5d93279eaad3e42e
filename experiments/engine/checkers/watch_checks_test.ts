import assert from "node:assert/strict";
import { utf8 } from "../../../base/bytes.ts";
import type { KeyValue, StoreEvent } from "../../../store/mod.ts";
import { WatchAudit } from "./watch_audit.ts";
import { type AcknowledgedWrite, compareHistories, WatchChecker, type WatchViolation } from "./watch_checks.ts";

interface Told {
  readonly revision: number;
  readonly key?: string;
  readonly value?: string | null;
  readonly version?: number;
  readonly previous?: number;
}

/** A put of `a` (or what `told` says) at a revision; the first of its key unless it has a `previous` one. */
function event({ revision, key = "a", value = `v${revision}`, version, previous }: Told): StoreEvent {
  const kv = {
    key: utf8(key),
    value: utf8(value ?? ""),
    modRevision: revision,
    createRevision: previous === undefined ? revision : 1,
    version: version ?? (previous === undefined ? 1 : 2),
    lease: 0n,
  } as unknown as KeyValue; // plain numbers stand for branded revisions
  if (previous === undefined) return { type: value === null ? "delete" : "put", kv };
  const prevKv = { ...kv, value: utf8(`v${previous}`), modRevision: previous } as unknown as KeyValue;
  return { type: value === null ? "delete" : "put", kv, prevKv };
}

function judged(matches: (key: string) => boolean = () => true) {
  const violations: WatchViolation[] = [];
  const judge = new WatchChecker({ name: "w", matches, fromStart: true }, (each) => violations.push(each));
  judge.opened(1);
  return { judge, checks: () => violations.map((each) => each.check), violations };
}

Deno.test("WatchChecker reports no violation for a watch that meets etcd's watch guarantees", () => {
  const { judge, checks } = judged();
  judge.delivered([event({ revision: 1 }), event({ revision: 1, key: "b" })], 1);
  judge.progress(3);
  judge.delivered([event({ revision: 4, previous: 1 }), event({ revision: 5, value: null, previous: 4 })], 5);
  judge.opened(6);
  judge.delivered([event({ revision: 7 })], 7);
  assert.deepEqual(checks(), []);
  assert.equal(judge.complete, 7);
});

Deno.test("WatchChecker reports each violated etcd watch guarantee by name, such as Ordered, Unique and Atomic", () => {
  const cases: [string, (judge: WatchChecker) => void, ((key: string) => boolean)?][] = [
    ["Filter", (judge) => judge.delivered([event({ revision: 1, key: "z" })], 1), (key) => key === "a"],
    ["Ordered", (judge) => judge.delivered([event({ revision: 5, key: "b" }), event({ revision: 4 })], 5)],
    ["Unique", (judge) => {
      judge.delivered([event({ revision: 4 })], 4);
      judge.delivered([event({ revision: 4 })], 4);
    }],
    ["Atomic", (judge) => {
      judge.delivered([event({ revision: 4 })], 4);
      judge.delivered([event({ revision: 4, key: "b" })], 4);
    }],
    ["Bookmarkable", (judge) => {
      judge.progress(9);
      judge.delivered([event({ revision: 9 })], 9);
    }],
    ["PrevKV", (judge) => {
      judge.delivered([event({ revision: 4 })], 4);
      judge.delivered([event({ revision: 6, previous: 5 })], 6);
    }],
    ["IsCreate", (judge) => judge.delivered([event({ revision: 4, version: 2 })], 4)],
  ];
  for (const [check, deliver, matches] of cases) {
    const { judge, checks } = judged(matches);
    deliver(judge);
    assert.deepEqual(checks(), [check]);
  }
});

function compared(feed: (a: WatchChecker, b: WatchChecker) => void, acknowledged: readonly AcknowledgedWrite[] = []) {
  const violations: string[] = [];
  const note = ({ check, watch }: WatchViolation) => void violations.push(`${watch} ${check}`);
  const make = (name: string) => new WatchChecker({ name, matches: () => true, fromStart: true }, note);
  const a = make("a");
  const b = make("b");
  for (const each of [a, b]) each.opened(1);
  feed(a, b);
  const result = compareHistories([a, b], acknowledged, 0, { contiguous: true }, note);
  return { ...result, violations };
}

Deno.test("compareHistories() detects events that one watch missed, also across a reconnect, and revisions that all missed", () => {
  const one = (revision: number) => [event({ revision, key: `k${revision}` })];
  const all = (judge: WatchChecker, ...revisions: number[]) => {
    for (const revision of revisions) judge.delivered(one(revision), revision);
  };
  assert.deepEqual(compared((a, b) => (all(a, 1, 2, 3), all(b, 1, 2, 3))).violations, []);
  assert.deepEqual(compared((a, b) => (all(a, 1, 2, 3), all(b, 1, 3))).violations, ["b Reliable"]);
  assert.deepEqual(compared((a, b) => (all(a, 1, 3), all(b, 1, 3))).violations, ["all Reliable"]);
  const seam = compared((a, b) => {
    all(a, 1, 2, 3);
    all(b, 1);
    b.opened(2);
    all(b, 3);
  });
  assert.deepEqual(seam.violations, ["b Resumable"]);
});

Deno.test("compareHistories() compares watches up to the slowest one's revision, and lists lost acknowledged writes", () => {
  const acknowledged = [
    { revision: 1, key: "a", value: "v1" },
    { revision: 2, key: "a", value: "other" },
    { revision: 3, key: "a", value: "not compared yet" },
  ];
  const { upTo, lost, violations } = compared((a, b) => {
    a.delivered([event({ revision: 1 }), event({ revision: 2, previous: 1 }), event({ revision: 3, previous: 2 })], 3);
    b.delivered([event({ revision: 1 }), event({ revision: 2, previous: 1 })], 2);
  }, acknowledged);
  assert.deepEqual([upTo, violations], [2, []]);
  assert.deepEqual(lost, [acknowledged[1]]);
});

Deno.test("WatchChecker takes a watch to be complete up to its first start, but not up to where it reopens", () => {
  const checker = new WatchChecker({ name: "w", matches: () => true, fromStart: false }, () => {});
  checker.opened(5);
  assert.equal(checker.complete, 4);
  checker.opened(9);
  assert.equal(checker.complete, 4);
});

const creationAt = (revision: number) => event({ revision, key: `k${revision}` });

Deno.test("a prevKv with only a wrong value is a violation, whose message names the key's real revision", () => {
  const { judge, violations } = judged();
  judge.delivered(
    [event({ revision: 1, value: "other" }), event({ revision: 2, previous: 1 }), event({ revision: 3 })],
    3,
  );
  assert.deepEqual(violations.map(({ words }) => words), [
    "a at 2: told 1, was 1",
    "a at 3: told none, was 2",
    "a at 3, version 1: existed true",
  ]);
});

Deno.test("after a compaction a watch is complete up to it, and must not go back before it", () => {
  const { judge, checks } = judged();
  judge.excused(5);
  assert.deepEqual(judge.complete, 5);
  judge.delivered([creationAt(4)], 4);
  assert.deepEqual(checks(), ["Ordered"]);
});

Deno.test("a checker with over 10,000 keys still remembers those that exist", () => {
  const { judge, checks } = judged();
  judge.delivered(Array.from({ length: 10_001 }, (_, i) => creationAt(i + 1)), 10_001);
  judge.delivered([event({ revision: 10_002, key: "k1", previous: 1 })], 10_002);
  assert.deepEqual(checks(), []);
});

Deno.test("a missing event breaks Resumable only between a reopening and the first event after it", () => {
  const audit = new WatchAudit(0, { isContiguous: true });
  audit.addWatch("whole", null).delivered([1, 2, 3, 4, 5, 6].map(creationAt), 6);
  const lossy = audit.addWatch("lossy", null);
  for (const [openedAt, first] of [[1, 2], [3, 4], [5, 5]] as const) {
    lossy.opened(openedAt);
    lossy.delivered([creationAt(first)], first);
  }
  lossy.progress(6);
  audit.compare();
  assert.deepEqual(audit.findings.words, [
    "Reliable: lossy: k1 at 1 was never told",
    "Resumable: lossy: k3 at 3 was never told",
    "Reliable: lossy: k6 at 6 was never told",
  ]);
});

Deno.test("revisions and writes are missed only after the audit's start and every watch's compaction", () => {
  for (const [from, compacted] of [[5, 0], [2, 5]] as const) {
    const audit = new WatchAudit(from, { isContiguous: true });
    const watches = ["a", "b"].map((name) => audit.addWatch(name, null));
    watches[0]?.excused(compacted);
    for (const watch of watches) watch.progress(6);
    for (const revision of [5, 6, 7]) audit.addWrite({ revision, key: "k", value: "v" });
    audit.compare();
    assert.deepEqual(audit.findings.words, ["Reliable: all: nobody was told of revision 6", "lost: k at 6"]);
    assert.deepEqual([audit.findings.comparedRevisions, audit.backlog], [6 - from, 1]);
  }
});

Deno.test("a watch need not have seen the last revision that was compacted", () => {
  const audit = new WatchAudit(4, { isContiguous: true });
  audit.addWatch("whole", null).delivered([creationAt(5)], 5);
  audit.addWatch("late", null).excused(5);
  audit.compare();
  assert.deepEqual([audit.compared, audit.findings.words], [5, []]);
});

Deno.test("an audit is at the revision of its slowest watch, and describes only the first 50 violations", () => {
  const audit = new WatchAudit(0, { isContiguous: true });
  audit.addWatch("slow", null).progress(60);
  audit.addWatch("fast", null).progress(61);
  assert.deepEqual([audit.hasReached(60), audit.hasReached(61)], [true, false]);
  audit.requireReached(61);
  assert.deepEqual(audit.findings.words, ["Reliable: slow: at 60, the store at 61"]);
  audit.compare();
  assert.deepEqual([audit.findings.violations.Reliable, audit.findings.words.length], [61, 50]);
});
