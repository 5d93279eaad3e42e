/**
 * What the engine of every process is started with, the CLI's too (deno.json). They must be the same for all: Deno keeps one
 * compiled form of a module, V8 takes it only under the flags that it was made with, and processes that differ would compile
 * their common modules anew at every start, which doubles it.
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
