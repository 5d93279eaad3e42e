import { readExperiment } from "../../../experiments/engine/experiment_file/read.ts";
import type { Experiment } from "../../../experiments/engine/experiment_file/types.ts";
import { virtualProblems, whyFileNeedsFull } from "../../../experiments/engine/subjects/virtual.ts";
import { examples } from "../virtual_experiment.ts";

/** Returns the examples that may run in the abridged simulation. The others measure the API or the store. */
export async function abridgeableExamples(): Promise<Experiment[]> {
  const found: Experiment[] = [];
  for (const directory of [`${examples}experiments`, `${examples}experiments/scenarios`]) {
    for (const { name, isFile } of [...Deno.readDirSync(directory)].sort((a, b) => a.name.localeCompare(b.name))) {
      const source = isFile ? await Deno.readTextFile(`${directory}/${name}`) : "";
      if (!/^kind: Experiment$/m.test(source)) continue;
      const experiment = await readExperiment(source, `${directory}/${name}`);
      const isAbridgeable = experiment.variants.some((variant) =>
        whyFileNeedsFull(variant) === null &&
        (variant.cluster === null || virtualProblems(variant.cluster).length === 0)
      );
      if (isAbridgeable) found.push(experiment);
    }
  }
  return found;
}
