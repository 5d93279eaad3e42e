import { stringify } from "yaml";
import type { ExperimentReport } from "../../experiments/engine/analysis/report.ts";
import { experimentFormat } from "../../experiments/engine/experiment_file/fields.ts";
import { readExperiment } from "../../experiments/engine/experiment_file/read.ts";
import { runPipeline } from "../../experiments/engine/pipeline.ts";
import { manifestText } from "../kit/objects.ts";

export const examples = new URL("../../examples/", import.meta.url).pathname;

/** Runs the fields of an experiment file in virtual time. Paths are relative to `examples/`. */
export async function run(fields: object): Promise<ExperimentReport> {
  const experiment = await readExperiment(stringify({ ...experimentFormat, ...fields }), `${examples}a.yaml`);
  return await runPipeline(experiment, { virtual: true }, () => Promise.reject(new Error("no image is needed")));
}

/** Runs an experiment whose fields are made from the path of a file with these objects. */
export function runWith(
  objects: readonly object[],
  fieldsOf: (file: string) => object,
): Promise<ExperimentReport> {
  return withManifest(objects, (file) => run(fieldsOf(file)));
}

/** Calls `use` with the path of a temporary file that has these objects. */
export async function withManifest<T>(objects: readonly object[], use: (file: string) => Promise<T>): Promise<T> {
  const file = await Deno.makeTempFile({ suffix: ".yaml" });
  try {
    await Deno.writeTextFile(file, manifestText(objects));
    return await use(file);
  } finally {
    await Deno.remove(file);
  }
}
