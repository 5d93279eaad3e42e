/** Connections to the store's members, and their data directories. This package loads the whole store. */
export { reseedStore } from "./reseed.ts";
export * from "./portable.ts";
