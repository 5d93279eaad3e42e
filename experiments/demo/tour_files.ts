/** Reads the steps of a tour, each of which is an experiment file or a lesson. */
import { basename } from "node:path";
import { parseYaml } from "../../api/codec/mod.ts";
import { getPath, text } from "../../api/json_value.ts";
import { readUserFile, usageError } from "../../cluster/system/mod.ts";
import { readExperiment } from "../engine/experiment_file/read.ts";
import { firstProgramOf } from "../engine/plan/check_commands.ts";
import { readLesson } from "./lessons/read.ts";
import type { TourStep } from "./plan.ts";

const maxSteps = 100;

/**
 * Reads a file, or those of a directory in the order of their names.
 * @param edit returns a changed copy of each parsed file, or null to leave the file out
 * @throws CliError
 */
export async function readTour(
  path: string,
  edit?: (document: unknown) => object | null,
): Promise<TourStep[]> {
  const isDirectory = await Deno.stat(path).then(({ isDirectory }) => isDirectory, () => false);
  const names = isDirectory ? (await Array.fromAsync(Deno.readDir(path))).map(({ name }) => name) : [];
  const files = isDirectory
    ? names.filter((name) => /^[^.].*\.ya?ml$/.test(name)).sort(new Intl.Collator("en", { numeric: true }).compare).map(
      (name) => `${path}/${name}`,
    )
    : [path];
  if (files.length === 0 || files.length > maxSteps) {
    throw usageError(`A tour has 1 to ${maxSteps} YAML files, and ${path} has ${files.length}`);
  }
  const steps: TourStep[] = [];
  for (const file of files) {
    let source = await readUserFile(file);
    const lesson = await readLesson(source, file);
    if (lesson !== null) {
      steps.push(lesson);
      continue;
    }
    if (edit !== undefined) {
      const edited = edit(parseYaml(source).value);
      if (edited === null) continue;
      source = JSON.stringify(edited);
    }
    const { variants: [variant, second] } = await readExperiment(source, file);
    if (variant === undefined || second !== undefined) {
      throw usageError(`Cannot use ${file}: a step of a tour has no vary`);
    }
    // Opening a tour must not be enough to run someone's code.
    const program = firstProgramOf(variant);
    if (program !== undefined) {
      throw usageError(`Cannot use ${file}: a tour runs no command or client of its own, and it has ${program}`, {
        hint: `read the file, and then run it with deno task cluster chaos run ${file}`,
      });
    }
    const note = (key: string) => text(getPath(parseYaml(source).value, "metadata", "annotations", key));
    const title = note("title") || basename(file).replace(/\.ya?ml$/, "");
    steps.push({
      addOns: variant.cluster?.request.addons?.filter((name) => name !== "none") ?? [],
      objects: variant.cluster?.objects ?? [],
      containers: variant.containers,
      traffic: variant.traffic,
      steps: variant.steps,
      title: { en: title, zh: note("title.zh") || title },
      text: { en: note("text"), zh: note("text.zh") || note("text") },
      ...note("reason") && { reason: { en: note("reason"), zh: note("reason.zh") || note("reason") } },
    });
  }
  return steps;
}
