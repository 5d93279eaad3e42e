/** Usage: `deno task soak:demo [FROM [TO]]`. With one seed, it also prints the account. */
import { readSitePlan } from "../../../experiments/demo/site.ts";
import { pressAtRandom } from "./presses.ts";

const [from = 1, to = Deno.args.length === 0 ? 200 : from] = Deno.args.map(Number);
const plan = await readSitePlan({ file: undefined, tour: undefined, workers: 3 }, console.log);
let sentences = 0;
let failed = 0;
for (let seed = from; seed <= to; seed++) {
  const { sentenceCount, falsehoods, account } = await pressAtRandom(plan, seed);
  sentences += sentenceCount;
  failed += Number(falsehoods.length > 0);
  if (from === to) console.log(account.join("\n"));
  for (const each of falsehoods) console.log(`seed ${seed}: FALSE: ${each}`);
}
console.log(`${sentences} sentences checked\n${to + 1 - from - failed} passed, ${failed} failed`);
Deno.exit(failed === 0 ? 0 : 1);
