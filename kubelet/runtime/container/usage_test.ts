import assert from "node:assert/strict";
import type { CgroupStats } from "../../../containers/mod.ts";
import { parseNetDev, usageOf } from "./usage.ts";

Deno.test("a cgroup's usage leaves out absent counters, and throttling without a CPU limit", () => {
  const none: CgroupStats = {
    cpuNanoseconds: null,
    cpuPeriods: 0,
    cpuThrottledPeriods: null,
    cpuThrottledNanoseconds: null,
    memoryUsageBytes: null,
    memoryWorkingSetBytes: null,
    memoryRssBytes: null,
    memoryCacheBytes: null,
    memorySwapBytes: null,
    pageFaults: null,
    majorPageFaults: null,
    pids: null,
    disks: [],
  };
  assert.deepEqual(usageOf(none), {});
  assert.deepEqual(usageOf({ ...none, cpuNanoseconds: 2_000, cpuPeriods: 3, pids: 0 }), {
    cpuMicros: 2,
    processes: 0,
    throttling: { periods: 3, throttledPeriods: 0, throttledMicros: 0 },
  });
});

Deno.test("a pod's interface counters leave out the loopback", () => {
  const found = parseNetDev("header\nheader\n  lo: 1\n eth0: 1 2 3 4 5 6 7 8 9 10 11 12\n");
  assert.deepEqual(found.map((it) => [it.name, it.receivedBytes, it.sentBytes]), [["eth0", 1, 9]]);
});
