import { runVerb } from "../cli/frame.ts";
import { benchmarks } from "./verbs/mod.ts";

/** The entry point of `deno task bench`. Benchmarks start their own cluster. METHOD.md explains each figure. */
const program = { name: "bench", summary: "experiments on a live cluster of their own; see bench/METHOD.md" };

// Exit explicitly, because idle client connections would keep the process alive.
if (import.meta.main) Deno.exit(await runVerb(benchmarks, Deno.args, program));
