/** `deno task soak:outages [FROM [TO]]`: the reports of runs with planted outages. */
import { judgeSeed } from "./judge.ts";

const [from = 1, to = Deno.args.length === 0 ? 1_000 : from] = Deno.args.map(Number);
if (!Number.isInteger(from) || !Number.isInteger(to) || to < from) {
  console.error("usage: deno task soak:outages [FROM [TO]]");
  Deno.exit(2);
}
let wrong = 0;
for (let seed = from; seed <= to; seed++) {
  const faults = await judgeSeed(seed);
  for (const fault of faults) console.log(fault);
  if (faults.length > 0) wrong++;
}
console.log(`${to - from + 1} seeds: ${wrong} with an outage that was missed, mismeasured or invented`);
if (wrong > 0) Deno.exit(1);
