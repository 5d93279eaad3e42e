/** `deno task soak:latency [FROM [TO]]`: the reports of `bench` on schedulers and stores with known delays. */
import { errorMessage } from "../../../base/errors.ts";
import { judgeKnownLatency } from "./judge.ts";

const [from = 1, to = Deno.args.length === 0 ? 500 : from] = Deno.args.map(Number);
if (!Number.isInteger(from) || !Number.isInteger(to) || to < from) {
  console.error("usage: deno task soak:latency [FROM [TO]]");
  Deno.exit(2);
}
let wrong = 0;
for (let seed = from; seed <= to; seed++) {
  await judgeKnownLatency(seed).catch((error) => {
    console.log(errorMessage(error));
    wrong++;
  });
}
console.log(`${to - from + 1} seeds: ${wrong} with a wrong part of the path or a wrong bottleneck`);
if (wrong > 0) Deno.exit(1);
