/** `deno task soak:month [SEED [DAYS]]`: 30 simulated days, with one episode each. */
import { CommandLine } from "../../kit/task.ts";
import { checkNoGrowth, randomEpisodes, runMonth } from "./run.ts";

if (import.meta.main) {
  const commandLine = new CommandLine("deno task soak:month [SEED [DAYS]]");
  const seed = commandLine.wholeNumber("SEED", Deno.args[0] ?? "1");
  const days = commandLine.wholeNumber("DAYS", Deno.args[1] ?? "30", 1);
  const { samples, ...report } = await runMonth({
    seed,
    episodes: randomEpisodes(seed, days),
    periodMs: 86_400_000,
    controlPlanes: 3,
    onSample: (sample) => console.log(JSON.stringify(sample)),
  });
  // The check compares the last third of the days with the second.
  if (days >= 3) checkNoGrowth(samples);
  console.log(`${days >= 3 ? "Nothing grew" : "Too short to show growth"}: ${JSON.stringify(report)}`);
}
