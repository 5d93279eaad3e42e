import assert from "node:assert/strict";
import { LoadSampler } from "./machine_load.ts";

/** Process 10 is the benchmark, 5 its grandchild, which is soon an orphan, and 20 a stranger. An interval has 100 ticks. */
async function loadOf(own: number, others: readonly number[]) {
  let files: Record<string, string> = {};
  const sampler = new LoadSampler({
    list: () => Promise.resolve(["5", "10", "11", "20", "stat"]),
    readFile: (path) => Promise.resolve(new TextEncoder().encode(files[path.split("/")[2] ?? ""])),
  }, 10);
  const stat = (parent: number, ticks: number) => `1 (a b) R ${parent} ${"0 ".repeat(9)}${ticks} 0 0 0 0`;
  let foreign = 0;
  for (const [i, ticks] of [0, ...others].entries()) {
    foreign += ticks;
    const busy = foreign + i * own;
    const machine = `cpu  ${busy} 0 0 ${100 * i - busy} 0 0 0 0 0 0`;
    files = {
      stat: machine,
      5: stat(i === 0 ? 11 : 1, i * own),
      10: stat(1, 0),
      11: stat(10, 0),
      20: stat(1, foreign),
    };
    await sampler.sample();
  }
  return sampler.result();
}

Deno.test("LoadSampler counts the load of other programs that begins during a run, and not the benchmark's own", async () => {
  assert.deepEqual(await loadOf(100, [0, 0]), { mean: 0, peak: 0, busyTime: 0 });
  assert.deepEqual(await loadOf(50, [0, 50]), { mean: 0.25, peak: 0.5, busyTime: 0.5 });
  assert.equal(await loadOf(50, []), null);
});
