import type process from "node:process";

/** `node:process` by its global: importing it would slow every process's start. */
export function nodeProcess(): typeof process {
  return Reflect.get(globalThis, "process");
}
