import assert from "node:assert/strict";
import { checkMetrics } from "../platform/deno/test_metrics.ts";
import { createMetrics } from "../platform/metrics.ts";
import { settle, silentLog, VirtualTime } from "./testing.ts";
import { createWorkQueue, runWorkers } from "./workqueue.ts";
import { createWorkQueueMetrics } from "./workqueue_metrics.ts";

Deno.test("createWorkQueue() deduplicates a key that is added twice before it is taken", async () => {
  const queue = createWorkQueue<string>(new VirtualTime());
  queue.add("a");
  queue.add("a");
  queue.add("b");
  assert.equal(queue.length, 2);
  assert.equal(await queue.get(), "a");
  assert.equal(await queue.get(), "b");
  assert.equal(queue.length, 0);
});

Deno.test("createWorkQueue() never hands out a key that is being processed, and requeues it after done()", async () => {
  const queue = createWorkQueue<string>(new VirtualTime());
  queue.add("a");
  assert.equal(await queue.get(), "a");
  queue.add("a");
  assert.equal(queue.length, 0);
  queue.done("a");
  assert.equal(await queue.get(), "a");
  queue.done("a");
  assert.equal(queue.length, 0);
});

Deno.test("createWorkQueue() addRateLimited() doubles the delay until forget(), bounded by maxDelayMs", async () => {
  const time = new VirtualTime();
  const queue = createWorkQueue<string>(time, { baseDelayMs: 10, maxDelayMs: 35 });
  const delays: number[] = [];
  for (let i = 0; i < 5; i++) {
    if (i === 4) queue.forget("a");
    queue.addRateLimited("a");
    let waited = 0;
    while (queue.length === 0) {
      await time.advance(1);
      waited++;
    }
    delays.push(waited);
    await queue.get();
    queue.done("a");
  }
  assert.deepEqual(delays, [10, 20, 35, 35, 10]);
});

Deno.test("createWorkQueue() addAfter() keeps the earliest of several waits for a key", async () => {
  const time = new VirtualTime();
  const queue = createWorkQueue<string>(time);
  queue.addAfter("a", 50);
  queue.addAfter("a", 20);
  queue.addAfter("a", 90);
  await time.advance(20);
  assert.equal(queue.length, 1);
  await queue.get();
  queue.done("a");
  await time.advance(100);
  assert.equal(queue.length, 0);
});

Deno.test("createWorkQueue() shutdown() drains the queued keys, then ends, and leaves no timer", async () => {
  const time = new VirtualTime();
  const queue = createWorkQueue<string>(time);
  queue.add("a");
  queue.addAfter("b", 1000);
  queue.shutdown();
  queue.add("c");
  assert.equal(await queue.get(), "a");
  assert.equal(await queue.get(), undefined);
  assert.equal(time.pending, 0);
});

Deno.test("runWorkers() retries a failed work queue key, and resets its retry count once it succeeds", async () => {
  const time = new VirtualTime();
  const queue = createWorkQueue<string>(time);
  let tries = 0;
  const finished = runWorkers(queue, 2, async () => {
    if (++tries < 3) throw new Error("not yet");
  }, silentLog);
  queue.add("a");
  await time.advance(100);
  assert.equal(tries, 3);
  assert.equal(queue.requeues("a"), 0);
  queue.shutdown();
  await settle();
  await finished;
});

Deno.test("createWorkQueueMetrics() reports depth, latency, work time and retries by client-go's names, across successive queues", async () => {
  const time = new VirtualTime();
  const metrics = createMetrics();
  const shown = createWorkQueueMetrics("test", { metrics, clock: time.clock });
  const samples = async () => {
    const all = await checkMetrics(metrics.text());
    return (name: string) => all.get(`workqueue_${name}`)?.get('name="test"');
  };
  const first = createWorkQueue<string>(time, { metrics: shown, baseDelayMs: 10 });
  first.add("a");
  first.add("a");
  first.add("b");
  await time.advance(2_000);
  await first.get();
  await time.advance(3_000);
  let of = await samples();
  assert.deepEqual([of("adds_total"), of("depth"), of("retries_total")], [2, 1, 0]);
  assert.deepEqual([of("queue_duration_seconds_sum"), of("work_duration_seconds_count")], [2, 0]);
  assert.deepEqual([of("unfinished_work_seconds"), of("longest_running_processor_seconds")], [3, 3]);
  first.addRateLimited("a");
  first.done("a");
  first.shutdown();
  of = await samples();
  assert.deepEqual([of("work_duration_seconds_sum"), of("retries_total"), of("unfinished_work_seconds")], [3, 1, 0]);
  const second = createWorkQueue<string>(time, { metrics: shown });
  for (const key of ["a", "b", "c"]) second.add(key);
  of = await samples();
  assert.deepEqual([of("adds_total"), of("depth")], [5, 3]);
});

Deno.test("runWorkers() lets timers run while keys keep adding themselves or each other", async () => {
  for (const next of [(key: string) => key, (key: string) => key === "a" ? "b" : "a"]) {
    const time = new VirtualTime();
    const queue = createWorkQueue<string>(time);
    let steps = 0;
    const finished = runWorkers(queue, 2, async (key) => {
      if (++steps < 100_000) queue.addAfter(next(key), 0);
    }, silentLog);
    queue.add("a");
    await new Promise((resolve) => setTimeout(resolve, 0));
    const before = steps;
    assert.ok(before < 1_000, `${before} steps in one turn of the event loop`);
    time.skip(0);
    await settle();
    assert.ok(steps > before, "the work goes on in the next turn");
    queue.shutdown();
    await finished;
    assert.equal(time.pending, 0);
  }
});
