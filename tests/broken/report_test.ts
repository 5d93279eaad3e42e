import { deepStrictEqual as deepEqual } from "node:assert/strict";
import { failuresOf, ratesOf } from "./report.ts";
import type { Sample } from "./samples.ts";

/** The failures of one process that is sampled every minute for a quarter of an hour. */
function judge(at: (minute: number) => Partial<Sample>): string[] {
  const level = { pid: 1, liveBytes: 20e6, residentBytes: 40e6, descriptors: 30, logBytes: 0, writes: 0 };
  const samples = Array.from({ length: 16 }, (_, minute): Sample => {
    return { cluster: "c", component: "p", atMs: minute * 60_000, cpuMs: [0, 0], ...level, ...at(minute) };
  });
  return failuresOf([{ fault: "f", processes: ratesOf(samples), writesMs: 100, recoveredMs: 100 }]);
}

Deno.test("the soak test's leak check fails on steady growth or restarts, but not on GC saw-teeth, a peak or stored history", () => {
  deepEqual(judge((minute) => ({ liveBytes: 20e6 + minute * 1e5 })), ["f, p of c: 6.0 MB of memory an hour, over 5"]);
  deepEqual(judge((minute) => ({ logBytes: minute * 500 })), ["f, p of c: 30.0 kB of log an hour, over 20"]);
  deepEqual(judge((minute) => ({ pid: minute < 9 ? 1 : 2 })), ["f, p of c: 1.0 restarts, over 0"]);
  deepEqual(judge((minute) => ({ liveBytes: 20e6 + minute % 3 * 4e6 })), []);
  deepEqual(judge((minute) => ({ liveBytes: minute === 15 ? 90e6 : 20e6 })), []);
  deepEqual(judge((minute) => ({ liveBytes: 20e6 + minute * 1e5, writes: minute * 300 })), []);
});
