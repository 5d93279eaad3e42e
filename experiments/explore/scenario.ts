import { dirname, resolve } from "node:path";
import { stringifyWithBigints } from "../../api/codec/json.ts";
import { parseYaml } from "../../api/codec/yaml.ts";
import { isRecord, type Json } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import { errorMessage } from "../../base/errors.ts";
import { parseManifestText } from "../../cluster/operations/lifecycle/manifest_text.ts";
import { CliError, usageError } from "../../cluster/system/errors.ts";
import { readUserFile } from "../../cluster/system/user_file.ts";
import type { IgnoreRule } from "./state.ts";

/** One step of a scenario. Its deletions run before its applies. */
export interface ExploreStep {
  readonly delete: readonly KubeObject[];
  readonly apply: readonly KubeObject[];
}

export interface ExploreScenario {
  /** Applied before the operator starts. */
  readonly setup: readonly KubeObject[];
  readonly steps: readonly ExploreStep[];
  readonly ignore: readonly IgnoreRule[];
}

const setupKinds = ["CustomResourceDefinition", "Namespace"];

/**
 * Reads a scenario (docs/explore.md), or a plain manifest or a directory of them, each of whose objects becomes a step.
 * @param crds a manifest or a directory of them, which is applied before the rest of the set-up
 * @throws CliError
 */
export async function readScenario(file: string, crds?: string): Promise<ExploreScenario> {
  try {
    const content = await isDirectory(file) ? "" : await readUserFile(file);
    const scenario = /^["']?(steps|setup)["']?\s*:|^\s*\{\s*"(steps|setup|ignore)"/m.test(content)
      ? await scenarioOf(parseYaml(content).value, dirname(file))
      : scenarioOfManifest(content === "" ? await objectsOf(file, ".") : parseManifestText(content));
    if (scenario.steps.length === 0) throw new Error("it has no steps");
    if (crds === undefined) return scenario;
    const definitions = (await objectsOf(crds, ".")).map(named);
    if (!definitions.some(({ kind }) => kind === "CustomResourceDefinition")) {
      throw usageError(`There is no CRD in ${crds}`);
    }
    return { ...scenario, setup: [...definitions, ...scenario.setup] };
  } catch (cause) {
    if (cause instanceof CliError) throw cause;
    throw usageError(`Cannot use the scenario ${file}: ${errorMessage(cause)}`, { cause });
  }
}

/** Every object is applied in a step of its own, and then deleted in one, in reverse order. */
function scenarioOfManifest(objects: readonly KubeObject[]): ExploreScenario {
  const changing = objects.map(named).filter(({ kind = "" }) => !setupKinds.includes(kind));
  return {
    setup: objects.filter(({ kind = "" }) => setupKinds.includes(kind)),
    steps: [
      ...changing.map((object) => ({ apply: [object], delete: [] })),
      ...changing.toReversed().map((object) => ({ apply: [], delete: [object] })),
    ],
    ignore: [],
  };
}

async function scenarioOf(value: unknown, directory: string): Promise<ExploreScenario> {
  const { setup, steps, ignore } = fieldsOf(value, "the scenario", ["setup", "steps", "ignore"]);
  const read = async (sources: unknown) =>
    (await Promise.all(listOf(sources).map((source) => objectsOf(source, directory)))).flat().map(named);
  return {
    setup: await read(setup),
    steps: await Promise.all(
      listOf(steps).map(async (each, index) => {
        const fields = fieldsOf(each, `step ${index + 1}`, ["apply", "delete"]);
        const step = { apply: await read(fields.apply), delete: await read(fields.delete) };
        if (step.apply.length + step.delete.length === 0) throw new Error(`step ${index + 1} has no objects`);
        return step;
      }),
    ),
    ignore: listOf(ignore).map((each) => {
      const { kind, field } = fieldsOf(each, "an item of ignore", ["kind", "field"]);
      if (!isOptionalText(kind) || !isOptionalText(field) || !(kind || field)) {
        throw new Error("an item of ignore needs a kind or a field, as text");
      }
      return { kind, field };
    }),
  };
}

function isOptionalText(value: unknown): value is string | undefined {
  return value === undefined || typeof value === "string";
}

function listOf(value: unknown): unknown[] {
  return value === undefined || value === null ? [] : [value].flat();
}

function fieldsOf(value: unknown, what: string, known: readonly string[]): Json {
  if (!isRecord(value)) throw new Error(`${what} must be a map with ${known.join(" or ")}`);
  const unknown = Object.keys(value).find((name) => !known.includes(name));
  if (unknown !== undefined) {
    throw new Error(`${what} has the unknown field "${unknown}"; it takes ${known.join(", ")}`);
  }
  return value;
}

function named(object: KubeObject): KubeObject {
  if (!object.metadata?.name) throw new Error(`a ${object.kind} has no metadata.name`);
  return object;
}

/** `source` is an object, or the path of a manifest or of a directory of them. */
async function objectsOf(source: unknown, directory: string): Promise<KubeObject[]> {
  if (typeof source !== "string") return parseManifestText(stringifyWithBigints(source));
  const path = resolve(directory, source);
  const files = !await isDirectory(path) ? [path] : [...Deno.readDirSync(path)].map(({ name }) => name)
    .filter((name) => /\.(ya?ml|json)$/.test(name) && !name.startsWith("kustomiz")).sort().map((name) =>
      `${path}/${name}`
    );
  return (await Promise.all(files.map(async (file) => {
    const content = await readUserFile(file);
    try {
      return parseManifestText(content);
    } catch (cause) {
      throw new Error(`${file}: ${errorMessage(cause)}`, { cause });
    }
  }))).flat();
}

function isDirectory(path: string): Promise<boolean> {
  return Deno.stat(path).then((info) => info.isDirectory, () => false);
}

export function stepText(step: ExploreStep): string {
  return (["delete", "apply"] as const).filter((verb) => step[verb].length > 0)
    .map((verb) => `${verb} ${step[verb].map(({ kind, metadata }) => `${kind} ${metadata?.name}`).join(", ")}`).join(
      "; ",
    );
}
