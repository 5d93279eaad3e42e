/**
 * `deno task soak:faults [--mode nft|userspace|virtual] [--from N] [--seeds N] [--plant TEXT]`: random faults and changes
 * on one cluster, after which every pair is probed. With `--plant`, the run passes only if the probes catch that fault.
 */
import { errorMessage } from "../../base/errors.ts";
import { seedRange } from "../kit/seeds.ts";
import { CommandLine, refuse } from "../kit/task.ts";
import { runProbes } from "./run.ts";
import { plantedFaults } from "./scenario.ts";

const commandLine = new CommandLine(
  "deno task soak:faults [--mode nft|userspace|virtual] [--from N] [--seeds N] [--plant TEXT]",
);
const values = commandLine.flags({
  mode: { type: "string", default: "nft" },
  from: { type: "string", default: "1" },
  seeds: { type: "string", default: "200" },
  plant: { type: "string" },
});
const mode = (["nft", "userspace", "virtual"] as const).find((each) => each === values.mode);
const plants = Object.keys(plantedFaults) as (keyof typeof plantedFaults)[];
const plant = plants.find((name) => values.plant !== undefined && name.includes(values.plant));
const seeds = seedRange(
  commandLine.wholeNumber("--from", values.from),
  commandLine.wholeNumber("--seeds", values.seeds, 1),
);
if (mode === undefined || values.plant !== undefined && plant === undefined) {
  refuse(`--mode is nft, userspace or virtual, and --plant is part of: ${plants.join("; ")}`);
}

// The second planted fault also keeps its first addresses, so only a probe of an apiserver shows that it was noticed.
const evidence = plant?.includes("apiservers") ? /crossed a fault: .* to apiserver-/ : /crossed a fault/;
let passed = 0;
function onSeed(seed: number, steps: readonly string[]): void {
  passed++;
  console.log(`seed ${seed}: ${steps.join("; ")}`);
}
try {
  const { faults, changes, open, cut } = await runProbes({ mode, seeds, plant, onSeed });
  console.log(`${faults} faults, ${changes} changes, ${open} probes that connected, ${cut} that were cut`);
  if (faults === 0 || cut === 0) throw new Error("These seeds cut no connection, so they show nothing");
  console.log(plant === undefined ? `${passed} passed, 0 failed` : `not caught: ${plant}`);
  Deno.exit(plant === undefined ? 0 : 1);
} catch (error) {
  const isCaught = plant !== undefined && evidence.test(errorMessage(error));
  console.log(errorMessage(error instanceof SuppressedError ? error.suppressed : error));
  console.log(isCaught ? `caught: ${plant}` : `${passed} passed, 1 failed`);
  Deno.exit(isCaught ? 0 : 1);
}
