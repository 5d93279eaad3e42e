/** A task whose seed 3 fails. */
import { CommandLine, judgeSeeds } from "../task.ts";

const commandLine = new CommandLine("task [FROM [TO]] [--jobs N]");
const { values, positionals } = commandLine.flagsAndWords({ jobs: { type: "string", default: "1" } });
const jobs = commandLine.wholeNumber("--jobs", values.jobs, 1);
const seeds = commandLine.seeds(positionals, { lastByDefault: 2 });
const failed = await judgeSeeds(seeds, async (seed) => seed === 3 ? ["too odd", "too small"] : []);
console.log(`${failed} of ${seeds} failed in ${jobs} jobs`);
