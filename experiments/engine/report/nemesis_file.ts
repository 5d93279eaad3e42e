/** Writes the experiment that repeats one run, with ordinary steps in the place of each `nemesis`. */
import { existsSync } from "node:fs";
import { dirname, isAbsolute, relative, resolve } from "node:path";
import { stringify } from "yaml";
import { asRecord, getPath } from "../../../api/json_value.ts";
import { ConfigBuilder, readDocuments } from "../../../cluster/compat/config/mod.ts";
import { path as parsePath } from "../../../cluster/options/portable.ts";
import { plainValueOf } from "../experiment_file/plain_value.ts";
import { clusterFields } from "../experiment_file/read.ts";
import { restoreNote } from "../experiment_file/redact.ts";
import type { Experiment } from "../experiment_file/types.ts";
import { expandVary } from "../experiment_file/vary.ts";
import * as limits from "../limits.ts";
import type { PlannedRun } from "../plan/runs.ts";
import type { WrittenStep } from "../recording/rows.ts";

const pathField =
  /^(cluster\.(manifests|from|values|images|.*\.hostPath)|traffic\.(ca|controller|pod\.files)|(setup|steps)\.apply)$/;

/**
 * The file is made from the redacted source, because the directory of a report may be published.
 * @param directory where the file will be, to which its paths are relative
 * @returns undefined if the variants differ only in redacted values
 */
export function nemesisFileOf(
  { source, file, variants }: Experiment,
  { group, seed, run }: PlannedRun,
  taken: readonly (readonly WrittenStep[])[],
  directory: string,
): string | undefined {
  const documents = readDocuments(source).flatMap((tree) => expandVary(new ConfigBuilder(clusterFields), tree));
  const tree = documents[variants.indexOf(group.variant)]?.tree;
  if (tree === undefined || documents.length !== variants.length) return undefined;
  function moved(text: string, field: string): string {
    const isPath = pathField.test(field) ||
      getPath(clusterFields, field.replace(/^cluster\./, ""), "parse") === parsePath;
    const path = resolve(dirname(file), text);
    // The same fields also take URLs and the names of images.
    return isPath && text !== "" && !isAbsolute(text) && existsSync(path) ? relative(directory, path) || "." : text;
  }
  const { metadata: _metadata, vary: _vary, repeat: _repeat, rounds: _rounds, steps: given, ...fields } = asRecord(
    plainValueOf(tree, moved),
  );
  const round = [given].flat();
  const journals = taken.values();
  const steps = group.variant.steps.flatMap<unknown>(({ kind }, i) =>
    kind === "nemesis" ? journals.next().value ?? [] : [round[i % round.length]]
  );
  const lines = steps.map((step) =>
    `  - ${
      stringify(step, {
        collectionStyle: "flow",
        lineWidth: 0,
        defaultStringType: "QUOTE_DOUBLE",
        defaultKeyType: "PLAIN",
        doubleQuotedAsJSON: true,
      })
    }`
  );
  const body = `${stringify({ ...fields, seed })}steps:\n${lines.join("")}`;
  return [
    `# These are the steps that the nemesis took in run ${run}.`,
    ...body.includes("redacted") ? [restoreNote] : [],
    ...steps.length > limits.maxSteps
      ? [`# A file may have ${limits.maxSteps} steps, so remove the others first.`]
      : [],
    body,
  ].join("\n");
}
