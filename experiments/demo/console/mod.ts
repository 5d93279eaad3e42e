/** Runs the commands that a student types into the demo, on a live or a simulated cluster. */
export { Terminal } from "./terminal.ts";
export type { ConsoleContext, ConsoleTarget } from "./types.ts";
