import { deepStrictEqual as equal, rejects } from "node:assert/strict";
import { recordingOf } from "../analysis/testing.ts";
import type { Variant } from "../experiment_file/types.ts";
import type { RunRecording } from "../recording/rows.ts";
import { VirtualPool } from "./virtual_pool.ts";

const recording = recordingOf(0);

/** Returns a pool of two threads, which ignore their variant. */
function poolThat(work: () => Promise<RunRecording>) {
  const counts = { started: 0, runs: 0, ended: 0 };
  const thread = {
    run() {
      counts.runs++;
      return work();
    },
    [Symbol.dispose]: () => void counts.ended++,
  };
  function start(): typeof thread {
    counts.started++;
    return thread;
  }
  const pool = new VirtualPool({ count: 2, start });
  const run = (signal = new AbortController().signal) => pool.run({} as Variant, { seed: 1, signal });
  return { pool, counts, run };
}

Deno.test("a pool starts threads as it needs them, reuses them, and runs nothing after an abort or its disposal", async () => {
  const { pool, counts, run } = poolThat(async () => recording);
  equal([await run(), await run(), counts.started], [recording, recording, 1]);
  await Promise.all([run(), run(), run()]);
  equal(await run(AbortSignal.abort()), null);
  pool[Symbol.dispose]();
  equal([await run(), counts], [null, { started: 2, runs: 5, ended: 2 }]);
});

Deno.test("a thread's failure is an error unless its run was aborted", async () => {
  const abort = new AbortController();
  const { run } = poolThat(async () => {
    abort.abort();
    throw new Error("ended");
  });
  equal(await run(abort.signal), null);
  await rejects(run(), /ended/);
});
