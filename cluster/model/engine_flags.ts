/**
 * The V8 flags of every process, including the CLI (deno.json). They must be identical, because Deno caches one
 * compiled form per module and V8 rejects it under other flags. Recompiling would double the startup time.
 * Deno refuses to start with a flag that its V8 does not know, so all of these are years old.
 */
export const engineFlags = `--v8-flags=${
  [
    "--expose-gc",
    // The young generation is half the default, and a full GC runs when the heap reaches 2.2 times the live size, because
    // much garbage is off-heap buffers that only a full GC frees (docs/adr/0031).
    "--max-semi-space-size=8",
    "--heap-growing-percent=120",
    // After one burst V8 would allocate the objects of every later request in the old generation (docs/adr/0060).
    "--no-allocation-site-pretenuring",
    // A parallel scavenge lasts until its helper thread gets a core, which turns 2 ms into 20 on a busy machine.
    "--no-parallel-scavenge",
    // One background thread marks, so that the event loop and the other cores stay free for requests.
    "--no-incremental-marking-task",
    "--concurrent-marking-max-worker-num=1",
    // V8 would collect in every process half a minute after the start, even during a benchmark.
    "--no-memory-reducer-for-small-heaps",
  ].join()
}`;

/** Deno's flags for the CLI, as in deno.json. Loading only the code of the verb halves the CPU time of most commands. */
export const cliEngineFlags: readonly string[] = ["--unstable-lazy-dynamic-imports", engineFlags];

/**
 * With a small young generation, requests waiting for the store survive scavenges, and copying them costs a tenth of an
 * apiserver's CPU, and more for simulated nodes. At 32 MB a scavenge is longer than a pod takes to be bound. This flag
 * does not invalidate the code cache.
 */
export const largeHeapV8Flags = engineFlags.replace("semi-space-size=8", "semi-space-size=16");
