/** Finds the objects of files, directories, standard input, kustomizations and charts, as they are written. */
import { basename, dirname, join } from "node:path";
import type { VersionSettings } from "../../api/versions/mod.ts";
import type { ManifestSource } from "../../cluster/model/mod.ts";
import { filesAt } from "../../cluster/operations/lifecycle/mod.ts";
import {
  decodeUserText,
  isStream,
  listDirectory,
  readStandardInputBytes,
  readUserBytes,
  usageError,
} from "../../cluster/system/mod.ts";
import type { Assumption } from "../objects/assumption.ts";
import { someOf, standardInput } from "../objects/objects.ts";
import { isArchive, listArchive } from "./dumps/archive.ts";
import { objectsWithCharts } from "./helm_sources.ts";
import { maxInputBytes } from "./limits.ts";
import { type FileListing, isManifestName, listTree, mentionsObjects } from "./listing.ts";
import { type AcceptedInput, type AcceptOptions, acceptSources, readText } from "./manifests.ts";
import { renderChart, renderKustomization } from "./render.ts";
import type { Input, RenderOptions, SourceObjects } from "./types.ts";

const kustomizationNames: readonly string[] = ["kustomization.yaml", "kustomization.yml", "Kustomization"];
const chartName = "Chart.yaml";

/** Finds the objects of one file. @throws CliError */
export type FileReader = (file: string, bytes: Uint8Array) => SourceObjects;

/** Returns the sources' objects as {@linkcode acceptSources} does. @throws CliError */
export async function readObjects(
  sources: readonly ManifestSource[],
  version: VersionSettings = {},
  options: RenderOptions & AcceptOptions = {},
): Promise<Input> {
  return await acceptSources(sources, (source) => readSource(source, options), version, options);
}

/** Returns a function that reads the paths as {@linkcode readObjects} does. It keeps a pipe's bytes for its next call. */
export function createObjectReader(
  paths: readonly string[],
  version: VersionSettings,
): (options: RenderOptions & AcceptOptions) => Promise<AcceptedInput> {
  const piped = new Map<string, Parameters<FileReader>>();
  async function read(path: string, options: RenderOptions): Promise<SourceObjects> {
    const kept = piped.get(path);
    if (kept !== undefined) return readManifestFile(...kept);
    const isPipe = path === standardInput.path || await isStream(path);
    return await readSource({ path }, options, (file, bytes) => {
      if (isPipe) piped.set(path, [file, bytes]);
      return readManifestFile(file, bytes);
    });
  }
  const sources = paths.map((path) => ({ path }));
  return (options) => acceptSources(sources, ({ path }) => read(path, options), version, options);
}

/** Values that no chart takes would leave the user believing that they were judged. @throws CliError */
export async function requireChartForValues(
  paths: readonly string[],
  { values, set, setString, releaseName, resetValues }: RenderOptions & { readonly resetValues?: boolean | undefined },
): Promise<void> {
  const flags = {
    "--values": values,
    "--set": set,
    "--set-string": setString,
    "--release-name": releaseName,
    "--reset-values": resetValues,
  };
  const [flag] = Object.entries(flags).find(([, given]) => Array.isArray(given) ? given.length > 0 : given) ?? [];
  if (flag === undefined) return;
  for (const path of paths) if ((await renderedAt(path))?.by === "helm") return;
  throw usageError(`${flag} needs a chart${paths.length === 0 ? "" : `, and there is none in ${paths.join(", ")}`}`, {
    hint: "give the chart's directory or .tgz; the output of helm template has its values already",
  });
}

/** Returns the program that must render a path, with the operand for it, or null for plain manifests. */
export async function renderedAt(path: string): Promise<{ by: "helm" | "kustomize"; operand: string } | null> {
  if (path === standardInput.path) return null;
  const name = basename(path);
  const names = await listDirectory(path).catch(() => null);
  if (names === null ? /\.(tgz|tar\.gz)$/.test(name) : names.includes(chartName)) return { by: "helm", operand: path };
  if (name === chartName) return { by: "helm", operand: dirname(path) };
  if (names?.some((each) => kustomizationNames.includes(each))) return { by: "kustomize", operand: path };
  return kustomizationNames.includes(name) ? { by: "kustomize", operand: dirname(path) } : null;
}

/** @throws CliError */
export function refuseUrl(path: string): void {
  if (!/^[a-z][a-z\d+.-]*:\/\//i.test(path)) return;
  throw usageError(`Cannot use ${path}: URLs are not fetched`, { hint: "download it, or pipe it in with -f -" });
}

function readManifestFile(file: string, bytes: Uint8Array): SourceObjects {
  return objectsWithCharts(file, decodeUserText(bytes, file));
}

/** @throws CliError if the source cannot be read or rendered */
export async function readSource(
  source: ManifestSource,
  options: RenderOptions,
  readFile: FileReader = readManifestFile,
): Promise<SourceObjects> {
  if ("text" in source) return await readText(source);
  const { path } = source;
  if (path === standardInput.path) return readFile(standardInput.name, await readStandardInputBytes(maxInputBytes));
  refuseUrl(path);
  const rendered = await renderedAt(path);
  if (rendered?.by === "helm") {
    await refuseOtherArchive(rendered.operand);
    return await renderChart(rendered.operand, options);
  }
  if (rendered?.by === "kustomize") return await renderKustomization(rendered.operand);
  const names = await listDirectory(path).catch(() => null);
  if (names !== null && options.recursive) return await readRecursively(path, readFile);

  const files = await filesAt(path);
  const directories: string[] = [];
  for (const each of names?.filter((entry) => !entry.startsWith(".")).sort() ?? []) {
    if (await listDirectory(join(path, each)).catch(() => null) !== null) directories.push(join(path, each));
  }
  if (files.length === 0 && directories.length > 0) {
    throw usageError(`Cannot use ${path}: it has no .yaml, .yml or .json file, and subdirectories are not read`, {
      hint: `give -R, or name one of them: ${directories.slice(0, 5).join(", ")}`,
    });
  }
  const parts: SourceObjects[] = [];
  for (const file of files) parts.push(readFile(file, await readUserBytes(file, maxInputBytes)));
  const assumed = "The subdirectory is not read. -R reads it.";
  return joined(
    parts,
    directories.map((object): Assumption => ({ code: "input-as-read", object, field: "", assumed })),
  );
}

/** Returns whether an archive is a packaged chart, which has one directory with a Chart.yaml. */
export function isPackagedChart({ files }: FileListing): boolean {
  return files.some(({ path }) => path.split("/")[1] === chartName);
}

/** A dump's archive has the same extension as a chart's, and helm's error for it would mislead. @throws CliError */
async function refuseOtherArchive(path: string): Promise<void> {
  if (await listDirectory(path).catch(() => null) !== null) return;
  const bytes = await readUserBytes(path, maxInputBytes);
  if (!await isArchive(path, bytes) || isPackagedChart(await listArchive(path, bytes))) return;
  throw usageError(`Cannot use ${path} as manifests: the archive has no ${chartName}`, {
    hint: "give a cluster's dump to --cluster, to from, or to bench as its input; unpack other manifests",
  });
}

async function readRecursively(directory: string, readFile: FileReader): Promise<SourceObjects> {
  const { files, links, unreadable: [unreadable] } = await listTree(directory);
  if (unreadable !== undefined) throw usageError(`Cannot list the directory ${join(directory, unreadable)}`);
  // The templates of a chart and the patches of a kustomization are not the objects that would be installed.
  const nested = files.find(({ path }) => [chartName, ...kustomizationNames].includes(basename(path)));
  if (nested !== undefined) {
    const what = basename(nested.path) === chartName ? "a chart" : "a kustomization";
    throw usageError(`Cannot use ${directory}: ${dirname(nested.path)} is ${what}, which -R does not render`, {
      hint: `give ${join(directory, dirname(nested.path))} and the other directories one by one`,
    });
  }
  const parts: SourceObjects[] = [];
  const skipped: string[] = [];
  for (const { path, read } of files) {
    const bytes = isManifestName(path) ? await read() : null;
    if (bytes !== null && mentionsObjects(bytes)) parts.push(readFile(join(directory, path), bytes));
    else skipped.push(path);
  }
  const assumed = "The symbolic link is not followed. Give its target by itself.";
  const unfollowed = links.map((path): Assumption => ({
    code: "input-as-read",
    object: join(directory, path),
    field: "",
    assumed,
  }));
  return joined(parts, [...unfollowed, ...skippedFiles(directory, skipped.filter((path) => !links.includes(path)))]);
}

/** Returns the assumption that counts the files without objects. It names those that could be taken for manifests. */
export function skippedFiles(object: string, paths: readonly string[]): Assumption[] {
  const named = paths.filter(isManifestName);
  const examples = named.length === 0 ? "" : ` They include ${someOf(named, 3)}.`;
  const assumed = `Files without objects, which are skipped: ${paths.length}.${examples}`;
  return paths.length === 0 ? [] : [{ code: "input-as-read", object, field: "", assumed }];
}

/** Returns the objects of several files as those of one source. */
export function joined(parts: readonly SourceObjects[], assumptions: readonly Assumption[]): SourceObjects {
  return {
    objects: parts.values().flatMap(({ objects }) => objects),
    assumptions: [...parts.flatMap((part) => part.assumptions), ...assumptions],
    isFromHelm: parts.some(({ isFromHelm }) => isFromHelm),
    finish() {
      const all = parts.flatMap(({ finish }) => finish?.() ?? []);
      return {
        assumptions: all.flatMap((each) => each.assumptions),
        gaps: all.flatMap(({ gaps }) => gaps),
        isListed: all.some(({ isListed }) => isListed),
        arePoliciesListed: all.some(({ arePoliciesListed }) => arePoliciesListed),
      };
    },
  };
}
