/** `deno task soak:pod-life [FROM [TO]]`: generated pods beside the models, in virtual time. One seed prints its record. */
import { CommandLine } from "../../kit/task.ts";
import { compareAdmission } from "./admission.ts";
import { comparePodLife, differencesOf } from "./compare.ts";
import { generateStory } from "./generate.ts";
import { playInVirtualTime } from "./play.ts";

if (import.meta.main) {
  const commandLine = new CommandLine("deno task soak:pod-life [FROM [TO]]");
  const seeds = commandLine.seeds(Deno.args, { lastByDefault: 10_000, lowest: 0 });
  const [first, second] = seeds;
  if (first !== undefined && second === undefined) {
    const story = generateStory(first, false);
    for (const each of [story, ...await playInVirtualTime(story)]) console.log(JSON.stringify(each));
  }
  for (
    const [what, compare] of [["lives of pods", comparePodLife], ["nodes that admit pods", compareAdmission]] as const
  ) {
    const differences = await differencesOf(compare, seeds);
    console.log([...differences, `${differences.length} of ${seeds.length} ${what} differ from the model`].join("\n"));
    if (differences.length > 0) Deno.exitCode = 1;
  }
}
