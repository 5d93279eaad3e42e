import assert from "node:assert/strict";
import { fromUtf8, prefixEnd, toLatin1, utf8 } from "../../base/bytes.ts";
import { type Prng, prng } from "../../base/prng.ts";
import { storeLimits } from "../limits.ts";
import { contains, intervalOf } from "../mvcc/interval.ts";
import { StoreStateMachine } from "../mvcc/machine.ts";
import { Mvcc } from "../mvcc/mvcc.ts";
import type { KeyValue, Operation, StoreError, StoreEvent, WatchRequest, WatchSink } from "../types.ts";
import { IntervalGroups } from "./groups.ts";
import { WatchHub } from "./hub.ts";

function start(): { mvcc: Mvcc; hub: WatchHub; machine: StoreStateMachine } {
  const mvcc = new Mvcc();
  const hub = new WatchHub(mvcc);
  return { mvcc, hub, machine: new StoreStateMachine({ mvcc, hub, decode: () => assert.fail(), applied: () => {} }) };
}

function put(machine: StoreStateMachine, ...pairs: [string, string][]): void {
  const success: Operation[] = pairs.map(([k, v]) => ({ kind: "put", key: utf8(k), value: utf8(v) }));
  assert.ok(machine.run({ kind: "txn", request: { compare: [], success, failure: [] } }).ok);
}

function remove(machine: StoreStateMachine, key: string): void {
  const success: Operation[] = [{ kind: "delete", key: utf8(key) }];
  assert.ok(machine.run({ kind: "txn", request: { compare: [], success, failure: [] } }).ok);
}

/** Writes down every call, as short texts. */
class Recorder implements WatchSink {
  readonly calls: string[] = [];
  full = false;
  closed: StoreError | null | undefined;
  onCreated(revision: number): void {
    this.calls.push(`created ${revision}`);
  }
  onEvents(events: readonly StoreEvent[], revision: number): void {
    const texts = events.map((e) => {
      const before = e.prevKv === undefined ? "" : `<${fromUtf8(e.prevKv.value)}`;
      return `${e.type[0]}:${fromUtf8(e.kv.key)}${before}@${e.kv.modRevision}`;
    });
    this.calls.push(`${texts.join(" ")} to ${revision}`);
  }
  onProgress(revision: number): void {
    this.calls.push(`progress ${revision}`);
  }
  onClose(error: StoreError | null): void {
    assert.equal(this.closed, undefined, "onClose() is the last call");
    this.closed = error;
  }
  congested(): boolean {
    return this.full;
  }
  take(): string[] {
    return this.calls.splice(0);
  }
}

const underA = { key: utf8("a/"), rangeEnd: prefixEnd(utf8("a/")) };

Deno.test("WatchHub delivers keys in range from the next write on, one call per revision, with their previous values", () => {
  const { hub, machine } = start();
  put(machine, ["a/1", "old"]);
  const sink = new Recorder();
  hub.watch({ ...underA, prevKv: true }, sink);
  put(machine, ["a/1", "new"], ["b", "x"], ["a/2", "y"]);
  hub.sync();
  put(machine, ["b", "z"]);
  remove(machine, "a/1");
  assert.deepEqual(sink.take(), ["created 2", "p:a/1<old@3 p:a/2@3 to 3", "d:a/1<new@5 to 5"]);
});

Deno.test("WatchHub serves a past start revision from history, and a future one once it is reached", () => {
  const { hub, machine } = start();
  put(machine, ["a/1", "1"]);
  put(machine, ["b", "1"]);
  put(machine, ["a/1", "2"]);
  const past = new Recorder();
  const future = new Recorder();
  hub.watch({ ...underA, startRevision: 2 }, past);
  const ahead = hub.watch({ ...underA, startRevision: 6 }, future);
  hub.sync();
  hub.requestProgress(ahead);
  put(machine, ["a/1", "3"]);
  put(machine, ["a/1", "4"]);
  assert.deepEqual(past.take(), ["created 4", "p:a/1@2 p:a/1@4 to 4", "p:a/1@5 to 5", "p:a/1@6 to 6"]);
  assert.deepEqual(future.take(), ["created 4", "progress 5", "p:a/1@6 to 6"]);
});

Deno.test("WatchHub closes a watch below the compact revision with Compacted, and delivers a deletion exactly there", () => {
  const { hub, machine } = start();
  put(machine, ["a/1", "1"]);
  remove(machine, "a/1");
  put(machine, ["a/2", "1"]);
  machine.run({ kind: "compact", revision: 3 });
  const below = new Recorder();
  const at = new Recorder();
  hub.watch({ ...underA, startRevision: 2 }, below);
  hub.watch({ ...underA, startRevision: 3 }, at);
  hub.sync();
  assert.equal(below.closed?.code, "Compacted");
  assert.equal(below.closed?.compactRevision, 3);
  assert.deepEqual(at.take(), ["created 4", "d:a/1@3 p:a/2@4 to 4"]);
});

Deno.test("WatchHub keeps an idle watch open across a snapshot restore, even if its last event is already compacted", () => {
  const { hub, machine } = start();
  const sink = new Recorder();
  hub.watch(underA, sink);
  hub.sync();
  for (let i = 0; i < 5; i++) put(machine, ["b", "1"]);
  machine.run({ kind: "compact", revision: 6 });
  machine.restore(machine.snapshotBytes());
  hub.sync();
  put(machine, ["a/1", "1"]);
  assert.deepEqual(sink.take(), ["created 1", "p:a/1@7 to 7"]);
});

Deno.test("WatchHub omits prevKv for an event at the compaction revision, whether or not the old value was freed yet", () => {
  const { hub, machine, mvcc } = start();
  put(machine, ["a/1", "old"]);
  put(machine, ["a/1", "new"]);
  put(machine, ["a/1", "newest"]);
  machine.run({ kind: "compact", revision: 3 });
  for (const freed of [false, true]) {
    if (freed) { while (mvcc.compactStep(1)); }
    const sink = new Recorder();
    hub.watch({ ...underA, startRevision: 3, prevKv: true }, sink);
    hub.sync();
    assert.deepEqual(sink.take(), ["created 4", "p:a/1@3 p:a/1<new@4 to 4"]);
  }
});

Deno.test("a watch whose client is slow is paused, delays no other watch, and resumes from history without gap or duplicate", () => {
  const { hub, machine } = start();
  const slow = new Recorder();
  const fast = new Recorder();
  const watcher = hub.watch(underA, slow);
  hub.watch(underA, fast);
  hub.sync();
  put(machine, ["a/1", "1"]);
  slow.full = true;
  put(machine, ["a/1", "2"]);
  put(machine, ["a/1", "3"]);
  hub.requestProgress(watcher);
  hub.sync();
  assert.deepEqual(slow.take(), ["created 1", "p:a/1@2 to 2"]);
  assert.equal(fast.take().length, 4);
  slow.full = false;
  hub.sync();
  put(machine, ["a/1", "4"]);
  assert.deepEqual(slow.take(), ["p:a/1@3 p:a/1@4 to 4", "progress 4", "p:a/1@5 to 5"]);
});

Deno.test("WatchHub.requestProgress() is answered only after all events were delivered, never in the middle of a revision", () => {
  const { hub, machine } = start();
  const asker = new Recorder();
  let watcher: ReturnType<WatchHub["watch"]> | null = null;
  // The first watch of the group asks on behalf of the second, in the middle of a delivery.
  hub.watch(underA, { onEvents: () => watcher !== null && hub.requestProgress(watcher), onClose: () => {} });
  watcher = hub.watch(underA, asker);
  hub.requestProgress(watcher);
  assert.deepEqual(asker.take(), []);
  hub.sync();
  put(machine, ["a/1", "1"]);
  assert.deepEqual(asker.take(), ["created 1", "progress 1", "p:a/1@2 to 2", "progress 2"]);
});

Deno.test("WatchHub.progressRound() sends progress notifications only to idle watches that asked for them", () => {
  const { hub, machine } = start();
  assert.equal(hub.progressRound(), false);
  const sink = new Recorder();
  const watcher = hub.watch({ ...underA, progressNotify: true }, sink);
  hub.sync();
  put(machine, ["a/1", "1"]);
  assert.equal(hub.progressRound(), true);
  assert.deepEqual(sink.take(), ["created 1", "p:a/1@2 to 2"]);
  put(machine, ["b", "1"]);
  hub.progressRound();
  assert.deepEqual(sink.take(), ["progress 3"]);
  hub.cancel(watcher);
  assert.equal(hub.progressRound(), false);
});

Deno.test("WatchHub delivers revisions in order to every watch, even if one watch's callback writes to the store", () => {
  const { hub, machine } = start();
  let wrote = false;
  const sink = new Recorder();
  hub.watch(underA, {
    onEvents: () => {
      if (!wrote) {
        wrote = true;
        put(machine, ["a/2", "x"]);
      }
    },
    onClose: () => {},
  });
  hub.watch(underA, sink);
  hub.sync();
  put(machine, ["a/1", "1"]);
  assert.deepEqual(sink.take(), ["created 1", "p:a/1@2 to 2", "p:a/2@3 to 3"]);
});

Deno.test("WatchHub.cancel() from inside a delivery ends the watch immediately", () => {
  const { hub, machine } = start();
  const sink = new Recorder();
  const watcher = hub.watch(underA, sink);
  sink.onEvents = () => {
    sink.calls.push("events");
    hub.cancel(watcher);
  };
  hub.sync();
  put(machine, ["a/1", "1"]);
  put(machine, ["a/1", "2"]);
  assert.deepEqual(sink.take(), ["created 1", "events"]);
  assert.equal(sink.closed, undefined);
});

Deno.test("WatchHub.sync() replays a long history in bounded batches, and never splits one revision's events", () => {
  const { hub, machine } = start();
  const many = storeLimits.watchSyncBudgetEntries + 1_000;
  for (let i = 0; i < many; i += 3) put(machine, ["a/1", "1"], ["a/2", "2"], ["a/3", "3"]);
  const revisions: number[] = [];
  let events = 0;
  hub.watch({ ...underA, startRevision: 1 }, {
    onEvents: (batch, revision) => {
      assert.ok(batch.length <= storeLimits.watchDeliveryEventsMax + 2);
      assert.equal(batch.at(-1)?.kv.modRevision, revision);
      assert.equal(batch.length % 3, 0);
      revisions.push(revision);
      events += batch.length;
    },
    onClose: () => assert.fail(),
  });
  hub.sync();
  assert.ok(hub.behind && events <= storeLimits.watchSyncBudgetEntries + 3);
  hub.sync();
  assert.equal(events, many);
  assert.deepEqual(revisions, [...revisions].sort((a, b) => a - b));
});

Deno.test("IntervalGroups.match() finds exactly the watched key ranges that contain a key, over 3,000 random changes", () => {
  const random = prng(5);
  const groups = new IntervalGroups<number>();
  const held = new Map<number, ReturnType<typeof intervalOf>>();
  const text = () => Array.from({ length: 1 + random.int(3) }, () => "ab\xff"[random.int(3)]).join("");
  const bytes = (t: string) => Uint8Array.from(t, (c) => c.charCodeAt(0));
  for (let i = 0; i < 3_000; i++) {
    if (random.int(3) > 0 || held.size === 0) {
      const key = bytes(text());
      const end = [undefined, prefixEnd(key), new Uint8Array([0]), bytes(text())][random.int(4)];
      const interval = intervalOf(key, end);
      held.set(i, interval);
      groups.add(interval, i);
    } else {
      const [id, interval] = [...held][random.int(held.size)] ?? assert.fail();
      held.delete(id);
      groups.remove(interval, id);
    }
    const key = text();
    const found: number[] = [];
    groups.match(key, (group) => found.push(...group.members));
    const expected = [...held].filter(([, interval]) => contains(interval, key)).map(([id]) => id);
    assert.deepEqual(found.sort((a, b) => a - b), expected.sort((a, b) => a - b));
    assert.equal(groups.all().length, held.size);
  }
});

/** A sink that checks every promise of WatchSink as it is called, and re-watches like a client when it is cut off. */
class Client implements WatchSink {
  readonly seen: { key: string; revision: number; type: string; prev: number }[] = [];
  full = false;
  created = false;
  last: number;
  cut: StoreError | null = null;
  readonly request: WatchRequest;
  readonly from: number;
  constructor(request: WatchRequest, from: number) {
    this.request = request;
    this.from = from;
    this.last = from - 1;
  }
  onCreated(): void {
    assert.ok(!this.created);
    this.created = true;
  }
  onEvents(events: readonly StoreEvent[], revision: number): void {
    assert.ok(this.created && this.cut === null && !this.full && events.length > 0);
    for (const { type, kv, prevKv } of events) {
      assert.ok(
        kv.modRevision > this.last && kv.modRevision <= revision,
        "a step back, a duplicate or a split revision",
      );
      this.seen.push({ key: toLatin1(kv.key), revision: kv.modRevision, type, prev: prevKv?.modRevision ?? 0 });
    }
    this.last = revision;
  }
  onProgress(revision: number): void {
    assert.ok(revision >= this.last, "progress went back");
    this.last = revision;
  }
  onClose(error: StoreError | null): void {
    this.cut = error;
  }
  congested(): boolean {
    return this.full;
  }
}

function randomWrite(random: Prng, machine: StoreStateMachine): void {
  const names = ["a/1", "a/2", "a/3", "b/1", "b/2", "c"];
  const success: Operation[] = [];
  for (let n = 1 + random.int(3); n > 0; n--) {
    const key = utf8(names.splice(random.int(names.length), 1)[0] ?? "d");
    success.push(random.int(4) === 0 ? { kind: "delete", key } : { kind: "put", key, value: utf8("v") });
  }
  assert.ok(machine.run({ kind: "txn", request: { compare: [], success, failure: [] } }).ok);
}

Deno.test("WatchHub delivers every event once and in order to 40 watches under random stalls, compactions and snapshots", () => {
  let compactedCount = 0;
  for (let seed = 1; seed <= 8; seed++) {
    const random = prng(seed);
    const { mvcc, hub, machine } = start();
    const log: { kv: KeyValue; prev: number }[] = [];
    const clients: { client: Client; watcher: ReturnType<WatchHub["watch"]> }[] = [];
    const open = (request: WatchRequest, from: number) => {
      const client = new Client(request, from);
      clients.push({ client, watcher: hub.watch({ ...request, startRevision: from }, client) });
    };
    for (let i = 0; i < 1_200; i++) {
      const roll = random.int(100);
      if (roll < 60) {
        const before = mvcc.revision;
        randomWrite(random, machine);
        for (let j = mvcc.history.indexOf(before + 1); j < mvcc.history.size; j++) {
          const kv = mvcc.history.at(j)?.kv ?? assert.fail();
          const old = log.findLast((entry) => toLatin1(entry.kv.key) === toLatin1(kv.key))?.kv;
          log.push({ kv, prev: old === undefined || old.version === 0 ? 0 : old.modRevision });
        }
      } else if (roll < 66 && clients.length < 40) {
        const key = utf8(["a/", "b/", "a/1", "c"][random.int(4)] ?? "a/");
        const end = [undefined, prefixEnd(key), new Uint8Array([0]), utf8("b/2")][random.int(4)];
        const from = Math.max(1, mvcc.revision + 3 - random.int(40));
        open({ key, ...(end === undefined ? {} : { rangeEnd: end }), prevKv: random.int(2) === 0 }, from);
      } else if (roll < 76) {
        const one = clients[random.int(Math.max(1, clients.length))];
        if (one !== undefined) one.client.full = !one.client.full;
      } else if (roll < 80) {
        machine.run({ kind: "compact", revision: Math.max(1, mvcc.revision - random.int(25)) });
      } else if (roll < 82) {
        machine.restore(machine.snapshotBytes());
      } else if (roll < 86) {
        const one = clients[random.int(Math.max(1, clients.length))];
        if (one !== undefined) hub.requestProgress(one.watcher);
      } else hub.sync();
    }
    for (const { client } of clients) client.full = false;
    while (hub.behind) hub.sync();
    for (const { client, watcher } of clients) {
      const interval = intervalOf(client.request.key, client.request.rangeEnd);
      if (client.cut !== null) {
        assert.equal(client.cut.code, "Compacted");
        compactedCount++;
      } else if (watcher.next <= mvcc.revision + 1) client.last = Math.max(client.last, mvcc.revision);
      const within = log.filter(({ kv }) =>
        kv.modRevision >= client.from && kv.modRevision <= client.last && contains(interval, toLatin1(kv.key))
      );
      assert.deepEqual(
        client.seen.map((s) => [s.key, s.revision, s.type]),
        within.map(({ kv }) => [toLatin1(kv.key), kv.modRevision, kv.version === 0 ? "delete" : "put"]),
        `seed ${seed}`,
      );
      client.seen.forEach((s, at) => {
        if (client.request.prevKv !== true) assert.equal(s.prev, 0);
        // Exactly at a compacted revision the pair before is not promised.
        else if (s.prev !== 0) assert.equal(s.prev, within[at]?.prev);
      });
    }
  }
  assert.ok(compactedCount > 0, "no watch was ever cut off by a compaction");
});
