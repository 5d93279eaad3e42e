import assert from "node:assert/strict";
import { cgroupV2Dialect } from "./dialects.ts";

Deno.test("cgroup v2 statistics include page cache, swap and per-disk I/O", async () => {
  const files: Record<string, string> = {
    "memory.stat": "anon 1\nfile_mapped 2\nfile 4096\n",
    "memory.swap.current": "0\n",
    // The kernel lists a device that has seen no traffic without counters.
    "io.stat": "7:0 \n259:0 rbytes=10 wbytes=20 rios=1 wios=2 dbytes=0 dios=0\n",
  };
  const stats = await cgroupV2Dialect.stats((_, file) => Promise.resolve(files[file] ?? null));
  assert.deepEqual([stats.memoryCacheBytes, stats.memorySwapBytes], [4096, 0]);
  assert.deepEqual(stats.disks, [{ device: "259:0", reads: 1, readBytes: 10, writes: 2, writtenBytes: 20 }]);
});
