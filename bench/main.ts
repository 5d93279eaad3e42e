import { runVerb } from "../cli/frame.ts";
import { benchmarks } from "./verbs/mod.ts";

/** `deno task bench`: experiments on a live cluster of their own. METHOD.md says what each figure means. */
const program = { name: "bench", summary: "experiments on a live cluster of their own; see bench/METHOD.md" };

// Idle connections of the clients must not keep the program.
if (import.meta.main) Deno.exit(await runVerb(benchmarks, Deno.args, program));
