import assert from "node:assert/strict";
import { events, pods } from "../api/resources.ts";
import { createEventRecorder, type EventObject, referenceTo } from "./events.ts";
import * as limits from "./limits.ts";
import { createFakeApi, silentLog, testRandom, VirtualTime } from "./testing.ts";

function setUp(seriesMax?: number) {
  const time = new VirtualTime();
  const api = createFakeApi({ clock: time.clock });
  const recorder = createEventRecorder(
    { component: "kubelet", host: "w1" },
    { client: api.client, clock: time.clock, timers: time.timers, random: testRandom(1), log: silentLog },
    seriesMax,
  );
  const reference = referenceTo(pods, { metadata: { name: "p", namespace: "n", uid: "u" } });
  return { time, api, recorder, reference, written: () => api.objects<EventObject>(events) };
}

Deno.test("createEventRecorder() writes an Event once and PATCHes the count of its repetitions", async () => {
  const { time, recorder, reference, written } = setUp();
  recorder.event(reference, "Normal", "Pulled", "image is there");
  await time.advance(1500);
  recorder.event(reference, "Normal", "Pulled", "image is there");
  recorder.event(reference, "Warning", "Failed", "no such image");
  await time.advance(0);
  await recorder.flush();
  const [pulled, failed] = written();
  assert.equal(written().length, 2);
  assert.deepEqual([pulled?.count, pulled?.firstTimestamp, pulled?.lastTimestamp], [
    2,
    "2026-01-01T00:00:00Z",
    "2026-01-01T00:00:01Z",
  ]);
  assert.deepEqual(pulled?.involvedObject, { apiVersion: "v1", kind: "Pod", namespace: "n", name: "p", uid: "u" });
  assert.deepEqual(pulled?.source, { component: "kubelet", host: "w1" });
  assert.equal(failed?.type, "Warning");
  assert.match(pulled?.metadata?.name ?? "", /^p\.[0-9a-f]+$/);
});

Deno.test("createEventRecorder() aggregates Events that differ only in their message, after ten of them", async () => {
  const { time, recorder, reference, written } = setUp();
  for (let i = 0; i < 14; i++) recorder.event(reference, "Warning", "BackOff", `try ${i}`);
  await time.advance(0);
  await recorder.flush();
  const combined = written().filter((event) => event.message?.startsWith("(combined from similar events): "));
  assert.equal(written().length, limits.maxSimilarEvents + 1);
  assert.deepEqual(combined.map((event) => [event.count, event.message]), [[
    4,
    "(combined from similar events): try 13",
  ]]);
});

Deno.test("createEventRecorder() rate-limits Events per object after a burst, without affecting other objects", async () => {
  const { time, recorder, reference, written } = setUp();
  for (let i = 0; i < limits.eventBurst + 5; i++) recorder.event(reference, "Normal", "Tick", "tick");
  recorder.event({ ...reference, name: "other", uid: "o" }, "Normal", "Tick", "tick");
  await time.advance(0);
  await recorder.flush();
  assert.equal(recorder.dropped, 5);
  assert.deepEqual(written().map((event) => event.count), [limits.eventBurst, 1]);
  await time.advance(limits.eventRefillMs);
  recorder.event(reference, "Normal", "Tick", "tick");
  await time.advance(0);
  assert.equal(written()[0]?.count, limits.eventBurst + 1);
});

Deno.test("createEventRecorder() creates a new Event if the one to update was deleted, and retries a failed create", async () => {
  const { time, api, recorder, reference, written } = setUp();
  recorder.event(reference, "Normal", "Pulled", "x");
  await time.advance(0);
  await api.client.delete(events, written()[0]?.metadata?.name ?? "", "n");
  let failures = 1;
  api.intercept = (verb) => verb === "create" && failures-- > 0 ? new Error("reset") : null;
  recorder.event(reference, "Normal", "Pulled", "x");
  await time.advance(limits.eventRetryMs * 2);
  assert.deepEqual(written().map((event) => event.count), [1]);
  recorder.stop();
});

Deno.test("createEventRecorder() queues no more Events than its configured limit", async () => {
  const { time, recorder, written } = setUp(5);
  for (let i = 0; i < 20; i++) recorder.event({ kind: "Pod", namespace: "n", name: `p${i}` }, "Normal", "Pulled", "");
  await time.advance(0);
  await recorder.flush();
  // The first was being written, not waiting.
  assert.deepEqual([written().length, recorder.dropped], [6, 14]);
});

Deno.test("createEventRecorder() rate-limits Normal and Warning Events separately, so warnings cannot block a Normal one", async () => {
  const { time, recorder, reference, written } = setUp();
  for (let i = 0; i < limits.eventBurst; i++) recorder.event(reference, "Warning", "Failed", "not yet");
  recorder.event(reference, "Normal", "Done", "at last");
  await time.advance(0);
  await recorder.flush();
  assert.deepEqual(written().map(({ reason }) => reason), ["Failed", "Done"]);
});

Deno.test("createEventRecorder() with a batching delay writes the first Event at once, later ones together or on flush()", async () => {
  const time = new VirtualTime();
  const api = createFakeApi({ clock: time.clock });
  const deps = { client: api.client, clock: time.clock, timers: time.timers, random: testRandom(1), log: silentLog };
  const recorder = createEventRecorder({ component: "scheduler" }, { ...deps, gatherMs: 100 });
  let recorded = 0;
  async function writtenAfter(count: number, waitMs: number): Promise<number> {
    for (let i = 0; i < count; i++) recorder.event({ name: `p${recorded++}` }, "Normal", "Scheduled", "");
    await time.advance(waitMs);
    return api.objects(events).length;
  }
  assert.equal(await writtenAfter(1, 0), 1);
  assert.equal(time.pending, 0, "no timer runs while nothing waits");
  assert.equal(await writtenAfter(2, 99), 1);
  assert.equal(await writtenAfter(0, 1), 3);
  assert.equal(await writtenAfter(3 * limits.maxConcurrentEvents + 1, 0), recorded, "a backlog does not wait");
  assert.equal(await writtenAfter(1, 0), recorded - 1);
  await recorder.flush();
  assert.deepEqual([api.objects(events).length, recorder.dropped], [recorded, 0]);
});

Deno.test("createEventRecorder() drops Events beyond its default queue size, and none with a larger configured queue", async () => {
  const time = new VirtualTime();
  const count = limits.maxQueuedEvents + 100;
  async function writtenOf(options: { queuedEventsMax?: number }): Promise<number> {
    const api = createFakeApi({ clock: time.clock });
    const deps = { client: api.client, clock: time.clock, timers: time.timers, random: testRandom(1), log: silentLog };
    const recorder = createEventRecorder({ component: "scheduler" }, { ...deps, ...options });
    for (let i = 0; i < count; i++) recorder.event({ name: `p${i}` }, "Normal", "Preempted", "");
    await recorder.flush();
    assert.equal(api.objects(events).length + recorder.dropped, count);
    return api.objects(events).length;
  }
  assert.ok(await writtenOf({}) < count);
  assert.equal(await writtenOf({ queuedEventsMax: count }), count);
});

Deno.test("createEventRecorder() does not duplicate an Event whose response was lost", async () => {
  const { time, api, recorder, reference, written } = setUp();
  const { create } = api.client;
  api.client.create = (info, object) => create(info, object).then(() => Promise.reject(new Error("timed out")));
  recorder.event(reference, "Normal", "Pulled", "image is there");
  await time.advance(2 * limits.eventRetryMs * limits.maxEventTries);
  await recorder.flush();
  assert.deepEqual([written().length, recorder.dropped], [1, 0]);
});
