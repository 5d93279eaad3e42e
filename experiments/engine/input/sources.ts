/** Finds the objects of files, directories, standard input, kustomizations and charts, as they are written. */
import { basename, dirname, join, resolve } from "node:path";
import { apiVersionOf, resources } from "../../../api/resources.ts";
import { defaultKubernetesVersion, type VersionSettings } from "../../../api/versions/mod.ts";
import { cliPlatform } from "../../../cluster/host/access/mod.ts";
import type { ManifestSource } from "../../../cluster/model/mod.ts";
import { filesAt, objectsIn } from "../../../cluster/operations/lifecycle/mod.ts";
import {
  type Command,
  decodeUserText,
  findOnPath,
  listDirectory,
  readStandardInput,
  readUserBytes,
  runCommand,
  usageError,
} from "../../../cluster/system/mod.ts";
import { maxInputBytes } from "../limits.ts";
import type { Input, SourceObjects } from "./types.ts";
import { standardInput } from "./objects.ts";
import { acceptSources, readText } from "./manifests.ts";

const kustomizationNames: readonly string[] = ["kustomization.yaml", "kustomization.yml", "Kustomization"];
const chartName = "Chart.yaml";

/** Returns the sources' objects as {@linkcode acceptSources} does. @throws CliError */
export function readObjects(sources: readonly ManifestSource[], version: VersionSettings = {}): Promise<Input> {
  return acceptSources(sources, readSource, version);
}

/** @throws CliError if the source cannot be read or rendered */
export async function readSource(source: ManifestSource): Promise<SourceObjects> {
  if ("text" in source) return await readText(source);
  const { path } = source;
  if (path === standardInput.path) {
    return await readSource({ name: standardInput.name, text: await readStandardInput(maxInputBytes) });
  }
  if (/^[a-z][a-z\d+.-]*:\/\//i.test(path)) {
    throw usageError(`Cannot use ${path}: URLs are not fetched`, { hint: "download it, or pipe it in with -f -" });
  }
  const name = basename(path);
  const names = await listDirectory(path).catch(() => null);
  if (names?.includes(chartName) || /\.(tgz|tar\.gz)$/.test(name)) return await renderChart(path);
  if (name === chartName) return await renderChart(dirname(path));
  if (names?.some((each) => kustomizationNames.includes(each))) return await renderKustomization(path);
  if (kustomizationNames.includes(name)) return await renderKustomization(dirname(path));

  const files = await filesAt(path);
  const directories: string[] = [];
  for (const each of names?.filter((entry) => !entry.startsWith(".")).sort() ?? []) {
    if (await listDirectory(join(path, each)).catch(() => null) !== null) directories.push(join(path, each));
  }
  if (files.length === 0 && directories.length > 0) {
    throw usageError(`Cannot use ${path}: it has no .yaml, .yml or .json file, and subdirectories are not read`, {
      hint: `name one of them: ${directories.slice(0, 5).join(", ")}`,
    });
  }
  const texts: (readonly [file: string, text: string])[] = [];
  for (const file of files) texts.push([file, decodeUserText(await readUserBytes(file, maxInputBytes), file)]);
  return {
    objects: texts.values().flatMap(([file, text]) => objectsIn(file, () => text)),
    assumptions: directories.map((object) => ({ object, field: "", assumed: "The subdirectory is not read." })),
  };
}

/** A hint leaves out the `details` of a command, which are too long to type. */
type Renderer = Command & { readonly details?: readonly string[] };

async function renderChart(path: string): Promise<SourceObjects> {
  // Without a cluster, helm takes every kind for absent, and a chart then leaves it out or uses a removed version.
  const kinds = resources.map((info) => `${apiVersionOf(info)}/${info.kind}`);
  const details = ["--kube-version", defaultKubernetesVersion, "--api-versions", kinds.join(",")];
  const command = { program: "helm", args: ["template", "release", asOperand(path), "--include-crds"], details };
  const text = await render(`${path} is a Helm chart`, [command]);
  // Helm names each document's template in a comment. The lines of its output are not those of the templates.
  const objects = text.split(/^(?=---\r?\n# Source: )/m).values().flatMap((part) => {
    const template = /^# Source: [^/\n]+\/(.+)$/m.exec(part)?.[1]?.trim();
    const file = template === undefined ? path : join(path, template);
    return objectsIn(`the output of helm template for ${file}`, () => part).map(({ object }) => ({ object, file }));
  });
  const assumed = 'The chart has its default values and the release name "release". For others, pipe in helm template.';
  return { objects, assumptions: [{ object: path, field: "", assumed }] };
}

async function renderKustomization(path: string): Promise<SourceObjects> {
  const text = await render(`${path} is a kustomization`, [
    { program: "kubectl", args: ["kustomize", asOperand(path)] },
    { program: "kustomize", args: ["build", asOperand(path)] },
  ]);
  const objects = objectsIn(`the output of kustomize for ${path}`, () => text);
  return { objects: objects.map(({ object }) => ({ object, file: path })), assumptions: [] };
}

/** A relative path could be taken for a flag, or for a chart of a repository. */
function asOperand(path: string): string {
  return /^\.{0,2}(\/|$)/.test(path) ? path : resolve(path);
}

/** Runs the first command whose program is installed. @param what a sentence that says why it is needed */
async function render(what: string, commands: readonly [Renderer, ...Renderer[]]): Promise<string> {
  for (const { program, args, details = [] } of commands) {
    const found = await findOnPath(program);
    if (found === null) continue;
    const { code, stdout, stderr } = await runCommand({ program: found, args: [...args, ...details] }, cliPlatform());
    if (code === 0) return stdout;
    throw usageError(`${what}, and ${program} ${args[0]} fails: ${stderr.trim()}`, {
      hint: `to give it values or flags, pipe it in: ${commandText({ program, args })} | ... -f -`,
    });
  }
  const [first] = commands;
  throw usageError(`${what}, and ${first.program} is not on the PATH`, {
    hint: `render it where ${first.program} is installed, and give the result: ${commandText(first)} > app.yaml`,
  });
}

function commandText({ program, args }: Command): string {
  const quoted = args.map((each) => /^[\w./=-]+$/.test(each) ? each : `'${each.replaceAll("'", "'\\''")}'`);
  return [program, ...quoted].join(" ");
}
