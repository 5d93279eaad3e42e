/** Checks the arguments of `runExperiment`, which have not passed the command line's parser. */
import * as shape from "../base/shape.ts";
import { denoRunCommand, ownProgram } from "../cluster/directory/mod.ts";
import type { ImageSource } from "../cluster/model/mod.ts";
import { failedError, readUserFile } from "../cluster/system/mod.ts";
import type { ExperimentReport } from "./analysis/report.ts";
import { experimentFormat } from "./file/fields.ts";
import { readExperiment } from "./file/read.ts";
import { type ExperimentOptions, runReadExperiment } from "./run_experiment.ts";

const optionsShape = shape.object<ExperimentOptions>({}, {
  virtual: shape.boolean,
  name: shape.text,
  out: shape.text,
  signal: (value, path) => value instanceof AbortSignal ? null : `${path} must be an AbortSignal`,
  onProgress: shape.callback,
});

export async function runForProgram(
  given: string | Readonly<Record<string, unknown>>,
  options: ExperimentOptions,
): Promise<ExperimentReport> {
  const problem = optionsShape(options, "", "strict");
  if (problem !== null) throw new TypeError(`Invalid options of runExperiment: ${problem}`);
  const experiment = typeof given === "string"
    ? await readExperiment(await readUserFile(given), given)
    : await readExperiment(JSON.stringify({ ...experimentFormat, ...given }, null, 2), "experiment");
  return await runReadExperiment(experiment, options, fetchImages);
}

/** The image store may need a user namespace, which only the command can enter. */
async function fetchImages(images: readonly ImageSource[]): Promise<void> {
  for (const image of images) {
    const words = "path" in image ? ["load", image.path] : ["pull", image.name];
    const { program, args } = denoRunCommand(ownProgram, [], ownProgram.file("cluster/main.ts"), "image", ...words);
    const { success, stderr } = await new Deno.Command(program, { args: [...args], stdout: "null" }).output();
    if (!success) throw failedError(new TextDecoder().decode(stderr).trim());
  }
}
