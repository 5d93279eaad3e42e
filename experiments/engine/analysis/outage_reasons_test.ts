import assert from "node:assert/strict";
import { silentApiServerMs } from "../../../client/limits.ts";
import type { ProbeName } from "../clients/probes.ts";
import type { ControlPlaneRecording, OutageEnding, RunRecording, Setup } from "../recording/rows.ts";
import { explain } from "./outage_reasons.ts";
import type { OutageEdge } from "./outages.ts";
import { recordingOf, setup } from "./testing.ts";

Deno.test("a silent member of the store explains only an outage that began with its silence", () => {
  const silentMembers = [{ name: "store-1", fromMs: 1_000, toMs: 7_500 }];
  // The casts are safe, because `explain` reads only these members.
  const recording = {
    steps: [{ kind: "fault", atMs: 1_000 }],
    controlPlane: { processes: [], endings: [], withoutQuorum: [], withBadApiServer: [], silentMembers },
    setup: { system: "live" },
  } as unknown as RunRecording;
  const last = { dueMs: 4_900, latencyMs: 0 } as OutageEdge;
  const probe = { name: "write", intervalMs: 20, lateMs: 100 } as const;
  const ofOutageFrom = (fromMs: number) => explain({ fromMs, toMs: 4_900, share: 1 }, last, probe, recording);
  assert.match(ofOutageFrom(1_000).reason ?? "", /gave up on the silent store-1/);
  assert.deepEqual(ofOutageFrom(4_500), { reason: null, unexplainedMs: 400 });
  // An outage that outlasts the silence may as well have ended with it.
  silentMembers[0] = { name: "store-1", fromMs: 1_000, toMs: 4_850 };
  assert.equal(ofOutageFrom(1_000).reason, null);
});

/** Returns the reason of an outage of `reconcile` from 1 s to `toMs`, whose last operation ended at `endMs`. */
function reasonOf(
  endings: readonly OutageEnding[],
  toMs: number,
  { endMs = toMs, faultsAtMs = [1_000], hasRateLimits = true } = {},
) {
  const recording = {
    steps: faultsAtMs.map((atMs) => ({ kind: "fault", atMs })),
    controlPlane: { processes: [], endings, withoutQuorum: [], withBadApiServer: [], silentMembers: [] },
    setup: { system: "virtual", hasRateLimits },
  } as unknown as RunRecording;
  const last = { dueMs: toMs - 100, latencyMs: endMs - toMs + 100 } as OutageEdge;
  const probe = { name: "reconcile", intervalMs: 200, lateMs: 250 } as const;
  return explain({ fromMs: 1_000, toMs, share: 1 }, last, probe, recording).reason ?? "";
}

Deno.test("a healing during a new leader's backlog explains nothing, unless another fault has begun", () => {
  const endings = [
    { atMs: 18_000, reason: "the Lease moved", probe: "reconcile" },
    { atMs: 26_000, reason: "the fault was healed", isHealing: true },
  ] as const;
  assert.match(reasonOf(endings, 28_000), /^the Lease moved; the probe was down for 10s more/);
  assert.match(reasonOf(endings, 26_000, { faultsAtMs: [1_000, 19_000] }), /^the fault was healed, so a longer/);
});

Deno.test("a short outage whose last operation hung is explained by the event that released it", () => {
  const endings = [{ atMs: 3_000, reason: "the balancer closed its connections" }];
  assert.equal(reasonOf(endings, 1_300, { endMs: 3_000 }), "the balancer closed its connections");
  assert.equal(reasonOf(endings, 1_300, { endMs: 6_000 }), "");
  assert.equal(reasonOf([{ atMs: 3_000, reason: "healed", isHealing: true }], 1_300, { endMs: 3_000 }), "");
});

Deno.test("a reason names a long election of the store that came before its event", () => {
  const after = (electedAtMs: number) =>
    reasonOf([
      { atMs: electedAtMs, reason: "store-0 was elected", isStoreElection: true },
      { atMs: 14_000, reason: "the balancer closed its connections" },
    ], 14_000);
  assert.match(after(8_000), /its connections; an election of the store ended 7s into the outage/);
  const healed = [
    { atMs: 8_000, reason: "store-0 was elected", isStoreElection: true },
    { atMs: 14_000, reason: "the fault was healed", isHealing: true },
  ];
  assert.doesNotMatch(reasonOf(healed, 14_000), /election/);
  assert.equal(after(1_300), "the balancer closed its connections");
});

Deno.test("a takeover explains an outage better than a health check just after it", () => {
  const takeover = { atMs: 7_000, reason: "the Lease moved", probe: "reconcile" } as const;
  assert.match(reasonOf([takeover, { atMs: 7_100, reason: "disconnected" }], 7_300), /^the Lease moved/);
  assert.match(reasonOf([takeover, { atMs: 9_100, reason: "disconnected" }], 9_300), /^disconnected/);
  assert.equal(reasonOf([takeover, { atMs: 7_450, reason: "disconnected" }], 8_300), "disconnected");
});

Deno.test("a healing after a takeover explains nothing without rate limits either", () => {
  const endings = [
    { atMs: 17_800, reason: "the Lease moved", probe: "reconcile" },
    { atMs: 20_100, reason: "the fault was healed", isHealing: true },
  ] as const;
  assert.match(reasonOf(endings, 20_800, { hasRateLimits: false }), /^the Lease moved; the probe was down for 3s more/);
});

Deno.test("a reason says that a healing came before its event", () => {
  const endings = [
    { atMs: 9_000, reason: "the fault was healed", isHealing: true },
    { atMs: 9_100, reason: "the Lease moved", probe: "reconcile" },
  ] as const;
  assert.match(reasonOf(endings, 9_200), /^the Lease moved; the fault had been healed by then/);
});

Deno.test("an election just before the end of an outage is a better reason than an inferred timeout", () => {
  const silentMembers = [{ name: "store-1", fromMs: 1_000, toMs: 7_500 }];
  const endings = [{ atMs: 4_250, reason: "store-0 was elected", isStoreElection: true }];
  const recording = {
    steps: [{ kind: "fault", atMs: 1_000 }],
    controlPlane: { processes: [], endings, withoutQuorum: [], withBadApiServer: [], silentMembers },
    setup: { system: "virtual" },
  } as unknown as RunRecording;
  const last = { dueMs: 4_550, latencyMs: 0 } as OutageEdge;
  const probe = { name: "write", intervalMs: 20, lateMs: 100 } as const;
  assert.equal(explain({ fromMs: 1_000, toMs: 4_550, share: 1 }, last, probe, recording).reason, "store-0 was elected");
});

interface Circumstances extends Partial<ControlPlaneRecording> {
  readonly fromMs?: number;
  readonly toMs?: number;
  readonly share?: number;
  readonly name?: ProbeName;
  /** The latency of the operation that was due at the end of the outage. */
  readonly latencyMs?: number;
  readonly faultsAtMs?: readonly number[];
  readonly settings?: Partial<Setup>;
}

/** Writes are down from 2 s to 4 s by default. The resolution is 120 ms, and an event is seen up to 150 ms late. */
function explained(given: Circumstances) {
  const { fromMs = 2_000, toMs = 4_000, share = 1, name = "write", latencyMs = 0, faultsAtMs = [0] } = given;
  const last = { dueMs: toMs, atMs: toMs, latencyMs, pod: "", error: "late" };
  return explain({ fromMs, toMs, share }, last, { name, intervalMs: 20, lateMs: 100 }, {
    ...recordingOf(0),
    setup: { ...setup, ...given.settings },
    steps: faultsAtMs.map((atMs) => ({ kind: "fault", atMs, line: 1, text: "kill" })),
    controlPlane: { processes: [], endings: [], withoutQuorum: [], withBadApiServer: [], silentMembers: [], ...given },
  });
}

const endingAt = (atMs: number, fields: Partial<OutageEnding> = {}) => ({ atMs, reason: "an event", ...fields });

/** Asserts that the reason has the words in each case of `within`, and in none of `beyond`. */
function expectWords(words: string, within: Circumstances[], beyond: Circumstances[]): void {
  for (const each of [...within, ...beyond]) {
    assert.deepEqual(explained(each).reason?.includes(words) ?? false, within.includes(each), JSON.stringify(each));
  }
}

Deno.test("the time before the first step and a tail of over a second are unexplained, up to the whole outage", () => {
  const unexplained = (faultAtMs: number, ending: OutageEnding) =>
    explained({ faultsAtMs: [faultAtMs], endings: [ending] }).unexplainedMs;
  assert.deepEqual([2_120, 2_121].map((atMs) => unexplained(atMs, endingAt(4_000))), [0, 121]);
  assert.deepEqual([3_000, 2_999].map((atMs) => unexplained(0, endingAt(atMs))), [0, 1_001]);
  assert.deepEqual(unexplained(2_200, endingAt(2_500)), 200 + 1_500);
  assert.deepEqual(unexplained(2_200, endingAt(4_000, { isHealing: true })), 2_000);
});

Deno.test("an event ends an outage if it is seen in it, or when its last operation returns", () => {
  const at = (atMs: number, latencyMs = 0, share = 1) => ({ endings: [endingAt(atMs)], latencyMs, share });
  expectWords("an event", [at(2_000), at(4_150), at(4_270, 900), at(4_290, 900, 0.5), at(5_050, 900)], [
    at(1_999),
    at(4_151),
    at(4_271, 900),
    at(4_291, 900, 0.5),
    at(5_051, 900),
    { endings: [endingAt(4_000, { probe: "read" })] },
  ]);
});

Deno.test("a takeover outranks other events for half a second, and a healing unless a new fault lay between them", () => {
  const takeover = endingAt(3_500, { probe: "write", reason: "a takeover" });
  const endings = [takeover, endingAt(3_900)];
  const healed = (atMs: number) => ({
    endings: [takeover, endingAt(3_900, { isHealing: true })],
    faultsAtMs: [0, atMs],
  });
  expectWords("a takeover", [{ endings }, healed(3_500), healed(3_900)], [{ endings, toMs: 4_001 }, healed(3_501)]);
});

Deno.test("a component is said to have left a bad apiserver only within its timeout, and for want of an event", () => {
  const bad = (toMs: number, endings: OutageEnding[] = [], healedAtMs = 60_000): Circumstances => ({
    name: "schedule",
    toMs,
    endings,
    withBadApiServer: [{ fromMs: 3_000, toMs: healedAtMs }],
  });
  const latestMs = 3_150 + silentApiServerMs;
  expectWords("the scheduler probably moved", [bad(3_000), bad(latestMs), bad(4_000, [endingAt(3_849)])], [
    bad(2_999),
    bad(latestMs + 1),
    bad(4_000, [endingAt(3_850)]),
    bad(4_000, [], 3_999),
    { ...bad(4_000), name: "write" },
  ]);
});

Deno.test("a silent member explains an outage that ends three to four seconds into its silence", () => {
  const during = (fromMs: number, toMs: number) => ({
    fromMs,
    toMs,
    silentMembers: [{ name: "store-1", fromMs: 2_000, toMs: 9_000 }],
  });
  expectWords("the silent store-1", [during(2_270, 4_850), during(2_000, 6_120)], [
    during(2_271, 5_000),
    during(2_000, 4_849),
    during(2_000, 6_121),
  ]);
});

Deno.test("a reason also names a restored quorum, a healing or a late election that preceded the last event", () => {
  const lost = (fromMs: number, toMs: number) => ({ endings: [endingAt(4_000)], withoutQuorum: [{ fromMs, toMs }] });
  expectWords("restored the quorum, and then an event", [lost(0, 2_000), lost(0, 4_000)], [
    lost(0, 1_999),
    lost(0, 4_001),
    lost(3_000, 3_000),
  ]);
  const healed = (atMs: number) => ({ endings: [endingAt(atMs, { isHealing: true }), endingAt(4_000)] });
  expectWords("had been healed by then", [healed(2_001), healed(4_000)], [healed(2_000)]);
  const elected = (atMs: number) => ({ endings: [endingAt(atMs, { isStoreElection: true }), endingAt(4_000)] });
  expectWords("ended 1s into the outage", [elected(3_001)], [elected(3_000)]);
});

Deno.test("a component was held up itself if more operations failed than one bad apiserver accounts for", () => {
  const bad = (fromMs = 0, toMs = 9_000): Circumstances => ({
    name: "reconcile",
    endings: [endingAt(4_000)],
    withBadApiServer: [{ fromMs, toMs }],
  });
  expectWords("was held up too", [bad(4_000), bad(0, 4_000), { ...bad(), fromMs: 3_759, share: 0.71 }], [
    bad(4_001),
    bad(0, 3_999),
    { ...bad(), share: 0.7 },
    { ...bad(), fromMs: 3_760 },
    { ...bad(), name: "write" },
  ]);
});

Deno.test("a rate limit explains the tail of a component's outage, but not that of writes", () => {
  const limited = { endings: [endingAt(2_000)], settings: { hasRateLimits: true } } as const;
  expectWords("under the client rate limit", [{ ...limited, name: "schedule" }], [limited]);
});

Deno.test("a live outage within a second of a process's start is put down to the one that was ready last", () => {
  const processes = [5_500, 6_000, 5_200].map((toMs, i) => ({
    name: `store-${i}`,
    faults: [],
    roles: [{ role: "starting", fromMs: 5_000, toMs }, { role: "follower", fromMs: toMs, toMs: 9_000 }],
  }));
  const during = (fromMs: number, toMs: number) => ({ fromMs, toMs, processes });
  expectWords("the restart of store-1", [during(3_850, 4_850), during(6_000, 7_000)], [
    during(3_849, 5_000),
    during(4_000, 4_849),
    during(6_000, 7_001),
    { ...during(5_000, 6_000), settings: { system: "virtual" } },
  ]);
});
