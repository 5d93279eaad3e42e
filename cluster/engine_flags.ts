import type { ComponentPlan } from "./plan.ts";
import { storeEngineFlags } from "./store_environment.ts";

/**
 * What a component's engine is started with. By itself V8 lets a heap grow to a multiple of what lives in it, and keeps that.
 * An apiserver's garbage is mostly bytes outside the heap, which go when the heap is collected.
 */
export function engineFlags(kind: ComponentPlan["kind"]): string {
  switch (kind) {
    case "store":
      // Never paused on purpose: its leader would be missed.
      return storeEngineFlags;
    case "apiserver":
      // Requests that wait for the store outlive a small young generation, and copying them costs a tenth of its CPU.
      return "--v8-flags=--expose-gc,--max-semi-space-size=32,--heap-growing-percent=120";
    default:
      return "--v8-flags=--expose-gc,--max-semi-space-size=8";
  }
}
