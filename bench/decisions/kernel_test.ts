import assert from "node:assert/strict";
import type { ScoreEngine } from "../../asm/mod.ts";
import type { Kernel } from "../../scheduler/hot/scalar_kernel.ts";
import { kernels, measureKernels } from "./kernel.ts";

Deno.test("measureKernels() times the WebAssembly kernel and the JavaScript kernel, which agree", () => {
  const { medianUs } = measureKernels(203, 1);
  assert.deepEqual(Object.keys(medianUs).filter((name) => (medianUs[name] ?? 0) > 0), Object.keys(kernels));
});

Deno.test("measureKernels() refuses a kernel that scores one node differently, or that skips the filter", () => {
  const wrongScore = (engine: ScoreEngine): Kernel => ({
    ...engine,
    score(...args) {
      engine.score(...args);
      engine.scores[7] = -2;
    },
  });
  const noFilter = (engine: ScoreEngine): Kernel => ({ ...engine, filter() {} });
  for (const wrong of [wrongScore, noFilter]) {
    assert.throws(() => measureKernels(50, 1, { wasm: kernels.wasm, wrong }), /wasm and wrong disagree about pod 0/);
  }
});
