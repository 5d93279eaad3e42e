/** Answers questions about a cluster. docs/capacity.md describes them. */
export { answer } from "./pipeline.ts";
