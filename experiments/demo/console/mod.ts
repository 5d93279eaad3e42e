/** Runs the commands that a student types into the demo, on a live or a simulated cluster. */
import { loadParser } from "../../../api/cel/parse.ts";
import { loadRegexEngine } from "../../../api/cel/patterns.ts";

export { Terminal } from "./terminal.ts";
export type { ConsoleContext, ConsoleTarget } from "./types.ts";

// The apiserver would load these for the first CRD, while virtual time runs past the deadline of that request.
await Promise.all([loadParser(), loadRegexEngine()]);
