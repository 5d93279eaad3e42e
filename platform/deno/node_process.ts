import type process from "node:process";

/** Returns the `process` global. Importing `node:process` would slow down startup. */
export function nodeProcess(): typeof process {
  return Reflect.get(globalThis, "process");
}
