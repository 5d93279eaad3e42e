/**
 * The V8 flags of every process, the CLI's too (deno.json). They must be the same for all: Deno caches one compiled
 * form of a module, and V8 accepts it only under the flags that it was made with. Processes that differ would recompile
 * their common modules at every start, which doubles its time.
 *
 * Half the default young generation, and whole collections when the heap has grown to 2.2 times what lived: much of the garbage
 * is bytes outside the heap, which go only when that is collected (docs/adr/0031).
 */
export const engineFlags = "--v8-flags=--expose-gc,--max-semi-space-size=8,--heap-growing-percent=120";

/**
 * Requests that wait for the store outlive a small young generation, and copying them costs a tenth of an apiserver's CPU,
 * and more of the simulated nodes'. Compiled modules do not depend on this one flag.
 */
export const largeHeapEngineFlags = engineFlags.replace("semi-space-size=8", "semi-space-size=32");
