/** `deno task soak:latency [FROM [TO]]`: the reports of `bench` on schedulers and stores with known delays. */
import { errorMessage } from "../../../base/errors.ts";
import { CommandLine, judgeSeeds } from "../../kit/task.ts";
import { judgeKnownLatency } from "./judge.ts";

const commandLine = new CommandLine("deno task soak:latency [FROM [TO]]");
const seeds = commandLine.seeds(Deno.args, { lastByDefault: 500, lowest: 0 });
const wrong = await judgeSeeds(
  seeds,
  (seed) => judgeKnownLatency(seed).then(() => [], (error) => [errorMessage(error)]),
);
console.log(`${seeds.length} seeds: ${wrong} with a wrong part of the path or a wrong bottleneck`);
