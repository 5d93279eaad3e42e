import assert from "node:assert/strict";
import { KeyedMutex, mapLimit, Mutex, readUpTo, Semaphore } from "./mod.ts";

async function flushMicrotasks(): Promise<void> {
  for (let i = 0; i < 20; i++) await Promise.resolve();
}

/** Tasks that record their start and finish when the test says so. */
function manualTasks() {
  const started: string[] = [];
  const pending = new Map<string, PromiseWithResolvers<string>>();
  return {
    started,
    start(name: string): Promise<string> {
      const task = Promise.withResolvers<string>();
      started.push(name);
      pending.set(name, task);
      return task.promise;
    },
    finish(name: string, error?: Error): Promise<void> {
      if (error === undefined) pending.get(name)?.resolve(name);
      else pending.get(name)?.reject(error);
      return flushMicrotasks();
    },
  };
}

Deno.test("Mutex runs tasks in order, and a failure reaches only its caller", async () => {
  const mutex = new Mutex();
  const tasks = manualTasks();
  const first = assert.rejects(mutex.run(() => tasks.start("a")), /broken/);
  const second = mutex.run(() => tasks.start("b"));
  let idle = false;
  void mutex.idle().then(() => idle = true);
  await flushMicrotasks();
  assert.deepEqual(tasks.started, ["a"]);
  await tasks.finish("a", new Error("broken"));
  assert.deepEqual([tasks.started, idle], [["a", "b"], false]);
  await tasks.finish("b");
  await first;
  assert.deepEqual([await second, idle], ["b", true]);
});

Deno.test("KeyedMutex serializes tasks per key, runs different keys concurrently, and frees idle keys", async () => {
  const mutex = new KeyedMutex();
  const tasks = manualTasks();
  const all = Promise.allSettled(["a1", "a2", "b1"].map((name) => mutex.run(name.charAt(0), () => tasks.start(name))));
  await flushMicrotasks();
  assert.deepEqual(tasks.started, ["a1", "b1"]);
  await tasks.finish("a1", new Error("broken"));
  assert.deepEqual([tasks.started, mutex.size], [["a1", "b1", "a2"], 2]);
  await tasks.finish("a2");
  await tasks.finish("b1");
  assert.deepEqual((await all).map(({ status }) => status), ["rejected", "fulfilled", "fulfilled"]);
  assert.equal(mutex.size, 0);
});

Deno.test("Semaphore passes the permit of a failed task to the oldest waiter", async () => {
  const semaphore = new Semaphore(2);
  const tasks = manualTasks();
  const all = Promise.allSettled(["a", "b", "c", "d"].map((name) => semaphore.run(() => tasks.start(name))));
  assert.deepEqual(tasks.started, ["a", "b"]);
  await tasks.finish("b", new Error("broken"));
  assert.deepEqual(tasks.started, ["a", "b", "c"]);
  for (const name of ["a", "c", "d"]) await tasks.finish(name);
  await all;
  for (const name of ["e", "f", "g"]) void semaphore.run(() => tasks.start(name));
  assert.deepEqual(tasks.started.slice(4), ["e", "f"]);
});

Deno.test("mapLimit() returns results in input order, even when its concurrent calls finish out of order", async () => {
  const tasks = manualTasks();
  const results = mapLimit(["a", "b", "c"], 2, tasks.start);
  assert.deepEqual(tasks.started, ["a", "b"]);
  for (const name of ["b", "c", "a"]) await tasks.finish(name);
  assert.deepEqual(await results, ["a", "b", "c"]);
});

Deno.test("mapLimit starts nothing after a failure, and waits for the calls in flight", async () => {
  const tasks = manualTasks();
  let rejected = false;
  void mapLimit(["a", "b", "c"], 2, tasks.start).catch(() => rejected = true);
  await tasks.finish("a", new Error("broken"));
  assert.equal(rejected, false);
  await tasks.finish("b");
  assert.deepEqual([tasks.started, rejected], [["a", "b"], true]);
});

Deno.test("readUpTo() returns an HTTP body of exactly the size limit, and cancels a longer one", async () => {
  assert.deepEqual(await readUpTo(new Response("abc").body, 3), new Uint8Array([97, 98, 99]));
  assert.deepEqual(await readUpTo(null, 0), new Uint8Array());
  let cancelled = false;
  const endless = new ReadableStream<Uint8Array>({
    pull: (controller) => controller.enqueue(new Uint8Array(2)),
    cancel: () => void (cancelled = true),
  });
  assert.deepEqual([await readUpTo(endless, 3), cancelled], [null, true]);
});
