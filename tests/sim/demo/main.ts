/** Usage: `deno task soak:demo [FROM [TO]]`. With one seed, it also prints the account. */
import { readSitePlan } from "../../../experiments/demo/site.ts";
import { CommandLine, judgeSeeds } from "../../kit/task.ts";
import { pressAtRandom } from "./presses.ts";

const commandLine = new CommandLine("deno task soak:demo [FROM [TO]]");
const seeds = commandLine.seeds(Deno.args, { lastByDefault: 200, lowest: 0 });
const plan = await readSitePlan({ file: undefined, tour: undefined, workers: 3 }, console.log);
let sentences = 0;
const failed = await judgeSeeds(seeds, async (seed) => {
  const { sentenceCount, falsehoods, account } = await pressAtRandom(plan, seed);
  sentences += sentenceCount;
  if (seeds.length === 1) console.log(account.join("\n"));
  return falsehoods.map((each) => `seed ${seed}: FALSE: ${each}`);
});
console.log(`${sentences} sentences checked\n${seeds.length - failed} passed, ${failed} failed`);
Deno.exit();
