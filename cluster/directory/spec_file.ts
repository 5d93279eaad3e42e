import { asRecord } from "../../api/json_value.ts";
import { kubernetesVersions } from "../../api/versions/mod.ts";
import { problemOf } from "../../base/validation/shapes.ts";
import { toDnsLabel } from "../../base/values/mod.ts";
import { readText, writeText } from "../../platform/files.ts";
import type { Disk } from "../../platform/mod.ts";
import {
  type CliError,
  failedError,
  hostPlatform,
  listDirectory,
  notReadyError,
  readTextIfPresent,
  usageError,
  withLock,
} from "../system/mod.ts";
import { specShape } from "./spec_shape.ts";
import { dataDirectory, homeDirectory } from "./home.ts";
import { clusterPaths } from "./paths.ts";
import { type ClusterSpec, maxControlPlanes, maxHollowNodes, maxWorkers, withRequiredFormat } from "../model/mod.ts";

const namePattern = /^[a-z0-9]([a-z0-9-]{0,38}[a-z0-9])?$/;

export function isClusterName(name: string): boolean {
  return namePattern.test(name);
}

export function checkClusterName(name: string): string {
  if (!isClusterName(name)) {
    const suggestion = toDnsLabel(name, 40);
    throw usageError(
      `Invalid cluster name "${name}": use up to 40 lower-case letters, digits and dashes, beginning and ending with a letter or digit`,
      suggestion === "" ? {} : { hint: `such as ${suggestion}` },
    );
  }
  return name;
}

/** Returns null if there is no spec. @throws CliError if it is damaged, or belongs to a cluster of another name */
export async function readSpec(name: string, disk?: Disk): Promise<ClusterSpec | null> {
  const spec = await readSpecFile(name, disk);
  if (spec === null || spec.name === name) return spec;
  throw misnamedDirectoryError(name, spec);
}

/** A copied or renamed directory is refused, because commands go on with `spec.name` and would change the original. */
export function misnamedDirectoryError(name: string, spec: ClusterSpec): CliError {
  return failedError(
    `${dataDirectory(name)}/${clusterPaths.spec} belongs to cluster "${spec.name}", and is left alone`,
    {
      hint: `the directory works only as ${dataDirectory(spec.name)}; snapshot save and restore copy objects`,
    },
  );
}

/** Like {@linkcode readSpec}, but accepts the spec of a cluster of another name. */
export async function readSpecFile(name: string, disk?: Disk): Promise<ClusterSpec | null> {
  const path = `${dataDirectory(name)}/${clusterPaths.spec}`;
  const text = await readTextIfPresent(path, disk);
  return text === null ? null : parseSpec(text, path);
}

/** Reads the spec from the working directory. For use in a cluster's own processes. */
export function readOwnSpec(): ClusterSpec {
  return parseSpec(Deno.readTextFileSync(clusterPaths.spec), clusterPaths.spec);
}

/** Names of the directories that hold a cluster with a readable spec, sorted. */
export async function clusterNames(disk?: Disk): Promise<string[]> {
  const names: string[] = [];
  for (const name of await listDirectory(homeDirectory(), disk) ?? []) {
    if (!name.startsWith(".") && await readSpec(name, disk).catch(() => null) !== null) names.push(name);
  }
  return names.sort();
}

export async function requireSpec(name: string, disk?: Disk): Promise<ClusterSpec> {
  const spec = await readSpec(checkClusterName(name), disk);
  if (spec === null) {
    const entries = await listDirectory(dataDirectory(name), disk).catch(() => null);
    if (entries?.includes(clusterPaths.creation) || entries?.includes(clusterPaths.removedSpec)) {
      throw notReadyError(`No cluster named "${name}": a command that creates or removes it has not finished`, {
        hint: incompleteHint(name),
      });
    }
    const others = await clusterNames(disk);
    const kindName = /^kind-([^-].*)/.exec(name)?.[1];
    const create = kindName === undefined ? `up --name ${name}` : `kind create cluster --name ${kindName}`;
    throw notReadyError(`No cluster named "${name}"`, {
      hint: others.length > 0 ? `choose one with --name: ${others.join(", ")}` : `deno task cluster ${create} makes it`,
    });
  }
  return spec;
}

/** Says what to do about the leftovers of an interrupted command. */
export function incompleteHint(name: string): string {
  return `repeat an interrupted up, join or restore; deno task cluster down --name ${name} finishes a down or leave`;
}

/** Writes the spec atomically. */
export async function writeSpec(directory: string, spec: ClusterSpec, disk = hostPlatform.disk): Promise<void> {
  await writeText(disk, `${directory}/${clusterPaths.spec}`, JSON.stringify(withRequiredFormat(spec), null, 2) + "\n");
}

/** Takes a lock, so that the second of two concurrent changes sees the first. @returns what was written */
export async function changeSpec(
  directory: string,
  change: (spec: ClusterSpec) => ClusterSpec,
  platform = hostPlatform,
): Promise<ClusterSpec> {
  const path = `${directory}/${clusterPaths.spec}`;
  return await withLock(`${directory}/${clusterPaths.specLock}`, async () => {
    const changed = change(parseSpec(await readText(platform.disk, path), path));
    await writeSpec(directory, changed, platform.disk);
    return changed;
  }, platform);
}

export function parseSpec(text: string, path: string): ClusterSpec {
  let value: unknown;
  try {
    value = JSON.parse(text.replace(/^\ufeff/, ""));
  } catch (cause) {
    throw failedError(`Cannot read ${path}: it is not JSON in UTF-8`, {
      cause,
      hint: "deno task cluster doctor says what to do",
    });
  }
  if (!isKnownFormat(value)) throw failedError(`Cannot read ${path}: it is not a cluster of this version`);
  const problem = problemOf(specShape, value, { acceptsUnknown: true });
  if (problem !== null) throw failedError(`Cannot read ${path}: ${problem}`, { hint: "correct it with an editor" });
  const spec = value as ClusterSpec; // The shape has a check for every field of the type.
  const limits = { controlPlanes: maxControlPlanes, workers: maxWorkers, hollowNodes: maxHollowNodes } as const;
  for (const field of ["controlPlanes", "workers", "hollowNodes"] as const) {
    if (spec[field] <= limits[field]) continue;
    throw failedError(`Cannot read ${path}: too many ${field}: the limit is ${limits[field]}`);
  }
  return spec;
}

function isKnownFormat(value: unknown): boolean {
  const { version, firstPort, kubernetesVersion } = asRecord(value);
  if (typeof kubernetesVersion === "string" && !kubernetesVersions.some((each) => each === kubernetesVersion)) {
    return false;
  }
  return version === 4 || (firstPort === undefined ? version === 1 || version === 2 : version === 3);
}

/**
 * Refuses to start with a field that nothing reads, such as a misspelt one. Reading a spec tolerates such fields, because
 * the processes of this version read the next one's during an upgrade, and machines of a newer version pass theirs on.
 * @throws CliError
 */
export function requireKnownFields(spec: ClusterSpec): void {
  const problem = spec.joined === undefined && spec.roster === undefined ? problemOf(specShape, spec) : null;
  if (problem === null) return;
  throw failedError(`Cannot use ${dataDirectory(spec.name)}/${clusterPaths.spec}: ${problem}`, {
    hint: "correct it with an editor, or use the version of Sauropod that wrote it",
  });
}
