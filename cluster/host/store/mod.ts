/** Handles the store's options and health without importing the store itself. */
export { externalStorePki, readExternalStore } from "./external_store.ts";
export { memberProblems, problemFilePath, repairHint } from "./member_problems.ts";
export * from "./portable.ts";
