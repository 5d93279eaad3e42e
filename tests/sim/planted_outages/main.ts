/** `deno task soak:outages [FROM [TO]]`: the reports of runs with planted outages. */
import { CommandLine, judgeSeeds } from "../../kit/task.ts";
import { judgeSeed } from "./judge.ts";

const commandLine = new CommandLine("deno task soak:outages [FROM [TO]]");
const seeds = commandLine.seeds(Deno.args, { lastByDefault: 1_000, lowest: 0 });
const wrong = await judgeSeeds(seeds, judgeSeed);
console.log(`${seeds.length} seeds: ${wrong} with an outage that was missed, mismeasured or invented`);
