/** `deno task soak:oracle [FROM [TO]]`: generated experiments in the abridged and the full simulation. */
import { CommandLine } from "../../kit/task.ts";
import { generateExperiment } from "./generate.ts";
import { askOracle } from "./oracle.ts";

if (import.meta.main) {
  const commandLine = new CommandLine("deno task soak:oracle [FROM [TO]]");
  const seeds = commandLine.seeds(Deno.args, { lastByDefault: 200, lowest: 0 });
  const directory = await Deno.makeTempDir({ prefix: "sauropod-oracle-" });
  const counts = { agrees: 0, race: 0, "full only": 0, disagrees: 0 };
  try {
    for (const seed of seeds) {
      const experiment = await generateExperiment(seed, directory);
      const { outcome, differences } = await askOracle(experiment);
      counts[outcome]++;
      if (outcome === "agrees") continue;
      console.log(`deno task soak:oracle ${seed}: ${[outcome, ...differences.slice(0, 1)].join(": ")}`);
      if (outcome === "disagrees") console.log([experiment.source, ...differences.slice(1, 10)].join("\n"));
    }
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
  console.log(JSON.stringify(counts));
  Deno.exitCode = counts.disagrees === 0 ? 0 : 1;
}
