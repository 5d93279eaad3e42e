import assert from "node:assert/strict";
import { utf8 } from "../../base/bytes.ts";
import { configMaps } from "../../api/resources.ts";
import { limits } from "../limits.ts";
import { type CachedObject, cacheEntryFromBytes, jsonFrame, storedResource } from "./cached.ts";
import { Change, type FrameEncoder } from "./change.ts";
import { VirtualTime } from "../testing.ts";
import { FlushPacer } from "./pacer.ts";
import { Watcher, type WatcherOptions } from "./watcher.ts";

const encodeJsonFrame: FrameEncoder = (type, { bytes }) => jsonFrame(type, bytes);
const resource = storedResource(configMaps, "/registry/configmaps/", () => ({}));

function object(name: string, revision: number, bytes = 0): CachedObject {
  const stored = utf8(JSON.stringify({
    kind: "ConfigMap",
    apiVersion: "v1",
    metadata: { name, namespace: "ns" },
    data: { k: "x".repeat(bytes) },
  }));
  return cacheEntryFromBytes(resource, `/registry/configmaps/ns/${name}`, stored, revision);
}

function watcher(more: Partial<WatcherOptions> = {}): { watcher: Watcher; ended: string[] } {
  const ended: string[] = [];
  const made = new Watcher({
    pacer: new FlushPacer(standingTime(), 0),
    trigger: null,
    matches: () => true,
    encode: encodeJsonFrame,
    sharedAs: "json",
    initial: [],
    afterInitial: null,
    after: 0,
    bookmark: null,
    onEnd: (reason) => ended.push(reason),
    ...more,
  });
  return { watcher: made, ended };
}

Deno.test("a watcher whose client does not read is closed at its buffer limit, and its pending events are dropped", () => {
  const { watcher: stalled, ended } = watcher();
  let offered = 0;
  while (ended.length === 0) {
    offered++;
    stalled.offer(new Change(resource, offered, object("a", offered, 100_000), null));
  }
  assert.deepEqual(ended, ["stalled"]);
  assert.ok(offered * 100_000 > limits.watcherPendingBytes && offered < 100);
  stalled.offer(new Change(resource, 1000, object("a", 1000), null));
});

Deno.test("a watch event is encoded once and shared by all watchers that use the same encoding", () => {
  let encoded = 0;
  const encode = (...given: Parameters<typeof encodeJsonFrame>) => {
    encoded++;
    return encodeJsonFrame(...given);
  };
  const change = new Change(resource, 1, object("a", 1), null);
  for (let i = 0; i < 100; i++) watcher({ encode }).watcher.offer(change);
  assert.equal(encoded, 1);
  watcher({ encode, sharedAs: undefined }).watcher.offer(change);
  assert.equal(encoded, 2);
});

Deno.test("a watcher sends initial objects in bounded chunks, before the changes that happened meanwhile", async () => {
  const initial = Array.from({ length: 10 }, (_, i) => object(`n${i}`, 1, 100_000));
  const { watcher: made, ended } = watcher({ initial, after: 1 });
  made.offer(new Change(resource, 2, object("late", 2), null));
  made.end();
  const sizes: number[] = [];
  let text = "";
  for await (const chunk of made.body) {
    sizes.push(chunk.length);
    text += new TextDecoder().decode(chunk);
  }
  assert.ok(sizes.length >= 3 && sizes.every((size) => size < 2 * limits.chunkBytes), sizes.join());
  const names = text.trimEnd().split("\n").map((line) => JSON.parse(line).object.metadata.name);
  assert.deepEqual(names, [...initial.map((it) => it.name), "late"]);
  assert.deepEqual(ended, ["server"]);
});

Deno.test("a watcher does not resend changes that its client has already seen", async () => {
  const { watcher: made } = watcher({ after: 5 });
  made.offer(new Change(resource, 5, object("old", 5), null));
  made.offer(new Change(resource, 6, object("new", 6), null));
  made.end();
  const text = await new Response(made.body).text();
  assert.equal(text.trimEnd().split("\n").length, 1);
  assert.match(text, /"name":"new"/);
});

Deno.test("watchers that send identical events share one output buffer, and a watcher at another revision gets its own", async () => {
  const pacer = new FlushPacer(standingTime(), 2);
  const made = Array.from({ length: 3 }, (_, i) => watcher({ pacer, after: i === 2 ? 1 : 0 }).watcher);
  const readers = made.map(({ body }) => body.getReader());
  const reads = readers.map((reader) => reader.read());
  for (const revision of [1, 2, 3]) {
    const change = new Change(resource, revision, object(`n${revision}`, revision), null);
    for (const each of made) each.offer(change);
  }
  const [a, b, c] = (await Promise.all(reads)).map(({ value }) => value);
  assert.ok(a !== undefined && a === b, "the same bytes");
  const names = (bytes: Uint8Array | undefined) => [...new TextDecoder().decode(bytes).matchAll(/"name":"(n\d)"/g)];
  assert.deepEqual(names(a).map(([, name]) => name), ["n1", "n2", "n3"]);
  assert.deepEqual(names(c).map(([, name]) => name), ["n2", "n3"]);
  for (const each of made) each.end();
  for (const reader of readers) await reader.cancel();
  pacer.stop();
});

function standingTime() {
  const time = new VirtualTime();
  return { clock: time, timers: time };
}

Deno.test("a watch whose client read nothing between two stall checks is closed, but an idle or slow one is not", async () => {
  const idle = watcher();
  const slow = watcher();
  const stalled = watcher();
  const reader = slow.watcher.body.getReader();
  for (let revision = 1; revision <= 3; revision++) {
    for (const each of [slow, stalled]) each.watcher.offer(new Change(resource, revision, object("a", revision), null));
    for (const each of [idle, slow, stalled]) each.watcher.endIfStalled();
    assert.deepEqual([idle.ended, slow.ended, stalled.ended], [[], [], revision > 1 ? ["stalled"] : []]);
    await reader.read();
  }
});

Deno.test("a watcher that was told to end sends what is queued, and nothing that is offered later", async () => {
  const { watcher: made } = watcher({ bookmark: () => utf8("bookmark") as Uint8Array<ArrayBuffer> });
  made.offer(new Change(resource, 1, object("before", 1), null));
  made.end();
  made.offer(new Change(resource, 9, object("after-the-gap", 9), null));
  made.bookmark(10);
  const text = await new Response(made.body).text();
  assert.deepEqual(text.match(/before|after-the-gap|bookmark/g), ["before"]);
});
