/**
 * How much a run tries, and from where. In `deno task test` a fixed seed keeps a red run red; `deno task fuzz` sets
 * FUZZ_RUNS and begins anywhere; FUZZ_SEED repeats a run.
 */
import { numberVariable } from "../kit/seeds.ts";

export const runs = numberVariable("FUZZ_RUNS", 300);
export const seed = numberVariable("FUZZ_SEED", Deno.env.has("FUZZ_RUNS") ? Date.now() % 1_000_000 : 1);
