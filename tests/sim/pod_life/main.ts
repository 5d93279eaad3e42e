/** `deno task soak:pod-life [FROM [TO]]`: generated pods beside the models, in virtual time. One seed prints its record. */
import { compareAdmission } from "./admission.ts";
import { comparePodLife, differencesOf } from "./compare.ts";
import { generateStory } from "./generate.ts";
import { playInVirtualTime } from "./play.ts";

if (import.meta.main) {
  const from = Number(Deno.args[0] ?? 1);
  const to = Number(Deno.args[1] ?? Deno.args[0] ?? 10_000);
  if (!Number.isSafeInteger(from) || !(to >= from)) throw new RangeError("The seeds must be a range of whole numbers");
  if (from === to) {
    const story = generateStory(from, false);
    for (const each of [story, ...await playInVirtualTime(story)]) console.log(JSON.stringify(each));
  }
  for (
    const [what, compare] of [["lives of pods", comparePodLife], ["nodes that admit pods", compareAdmission]] as const
  ) {
    const differences = await differencesOf(compare, from, to);
    console.log([...differences, `${differences.length} of ${to - from + 1} ${what} differ from the model`].join("\n"));
    if (differences.length > 0) Deno.exitCode = 1;
  }
}
