import { getHeapSpaceStatistics } from "node:v8";

/** The memory that is still in use after a garbage collection. */
export interface LiveMemory {
  /** The heap size, excluding compiled code, which keeps changing for an hour as V8 optimizes. */
  readonly heapBytes: number;
  /** Bytes allocated with malloc. Resident memory would also count what malloc keeps for reuse. */
  readonly nativeBytes: number;
}

/** Returns a function that collects garbage and measures what is left. It needs `--expose-gc`, and glibc 2.33. */
export function liveMemoryMeter(): () => LiveMemory {
  const { mallinfo2 } = Deno.dlopen("libc.so.6", {
    mallinfo2: { parameters: [], result: { struct: Array<"usize">(10).fill("usize") } },
  }).symbols;
  const collect: () => void = Reflect.get(globalThis, "gc");
  return () => {
    // The second collection frees what the first one's finalizers have released.
    collect();
    collect();
    const { 4: mapped = 0n, 7: allocated = 0n } = new BigUint64Array(mallinfo2().buffer);
    const spaces = getHeapSpaceStatistics().filter(({ space_name }) => !/code|trusted/.test(space_name));
    const heapBytes = spaces.reduce((sum, space) => sum + space.space_used_size, 0);
    return { heapBytes, nativeBytes: Number(mapped + allocated) };
  };
}
