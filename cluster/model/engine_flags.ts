/**
 * The V8 flags of every process, including the CLI (deno.json). They must be identical, because Deno caches one
 * compiled form per module and V8 rejects it under other flags. Recompiling would double the startup time.
 *
 * The young generation is half the default, and a full GC runs when the heap reaches 2.2 times the live size, because
 * much garbage is off-heap buffers that only a full GC frees (docs/adr/0031).
 */
export const engineFlags = "--v8-flags=--expose-gc,--max-semi-space-size=8,--heap-growing-percent=120";

/** Deno's flags for the CLI, as in deno.json. Loading only the code of the verb halves the CPU time of most commands. */
export const cliEngineFlags: readonly string[] = ["--unstable-lazy-dynamic-imports", engineFlags];

/**
 * With a small young generation, requests waiting for the store survive scavenges, and copying them costs a tenth of an
 * apiserver's CPU, and more for simulated nodes. This one flag does not invalidate the code cache.
 */
export const largeHeapV8Flags = engineFlags.replace("semi-space-size=8", "semi-space-size=32");
