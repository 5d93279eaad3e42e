import assert from "node:assert/strict";
import { VirtualTime } from "../testing.ts";
import { releaseStartupMemory, startIdleGc } from "./process_memory.ts";

Deno.test("releaseStartupMemory() runs one GC when the process is idle, and does nothing if the engine exposes no GC", async () => {
  const time = new VirtualTime();
  const before = Reflect.get(globalThis, "gc");
  const calls: unknown[] = [];
  try {
    Reflect.set(globalThis, "gc", undefined);
    releaseStartupMemory(time);
    assert.equal(time.pending, 0);
    Reflect.set(globalThis, "gc", (options: unknown) => void calls.push(options));
    let cpuMs = 0;
    let isBusy = true;
    // A process on a saturated machine gets little CPU time, however much it has to do.
    releaseStartupMemory(time, { cpuMs: () => cpuMs += isBusy ? 40 : 10, idleMs: () => NaN });
    await time.advance(10_000);
    assert.deepEqual(calls, []);
    isBusy = false;
    await time.advance(10_000);
    assert.deepEqual(calls, [{ type: "major", flavor: "last-resort" }]);
  } finally {
    if (before === undefined) Reflect.deleteProperty(globalThis, "gc");
    else Reflect.set(globalThis, "gc", before);
  }
});

Deno.test("startIdleGc() runs the garbage collector every two minutes, except while the process is busy", async () => {
  const time = new VirtualTime();
  const before = Reflect.get(globalThis, "gc");
  let collections = 0;
  let cpuMs = 0;
  let stepMs = 60_000;
  try {
    Reflect.set(globalThis, "gc", () => collections++);
    startIdleGc(time, { cpuMs: () => cpuMs += stepMs, idleMs: () => NaN, heapBytes: () => 20e6 });
    await time.advance(600_000);
    assert.equal(collections, 0);
    stepMs = 1_000;
    await time.advance(600_000);
    assert.equal(collections, 5);
  } finally {
    if (before === undefined) Reflect.deleteProperty(globalThis, "gc");
    else Reflect.set(globalThis, "gc", before);
  }
});

Deno.test("an idle process postpones its optional collections while the machine is busy, for about five minutes", async () => {
  const before = Reflect.get(globalThis, "gc");
  try {
    for (const start of [releaseStartupMemory, startIdleGc]) {
      for (const [idleCores, withinMs] of [[2, 125_000], [0.2, 485_000]] as const) {
        const time = new VirtualTime();
        let collections = 0;
        let idleMs = 0;
        Reflect.set(globalThis, "gc", () => collections++);
        start(time, { cpuMs: () => 0, idleMs: () => idleMs += 1_000 * idleCores, heapBytes: () => 20e6 });
        await time.advance(Math.min(withinMs, 295_000));
        assert.equal(collections, idleCores === 2 ? 1 : 0, start.name);
        await time.advance(Math.max(0, withinMs - 295_000));
        assert.equal(collections, 1, start.name);
      }
    }
  } finally {
    if (before === undefined) Reflect.deleteProperty(globalThis, "gc");
    else Reflect.set(globalThis, "gc", before);
  }
});
