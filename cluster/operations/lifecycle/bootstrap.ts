import { nodes as nodeResource } from "../../../api/resources.ts";
import type { Node } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { YamlSyntaxError } from "../../../api/codec/yaml.ts";
import { decodeTextFile, TextFileError } from "../../../base/text_file.ts";
import type { RestClient } from "../../../client/types.ts";
import { adminTransport } from "../../host/access/mod.ts";
import { listDirectory, mayExist, readUserBytes, usageError } from "../../system/mod.ts";
import { parseManifests } from "./manifest_text.ts";
import {
  type ClusterSpec,
  type ManifestObject,
  type ManifestSource,
  type NodeSettings,
  settingsByNodeName,
} from "../../model/mod.ts";
import { applyObjects } from "./apply_objects.ts";
import type { PlatformWithClient } from "./wait_ready.ts";

/** Reads and parses all manifests up front, so that errors are reported before anything is created. @throws CliError */
export async function readManifests(sources: readonly ManifestSource[]): Promise<ManifestObject[]> {
  const byFile: ManifestObject[][] = [];
  for (const source of sources) {
    if ("text" in source) byFile.push([...objectsIn(source.name, () => source.text)]);
    else {
      for (const file of await filesAt(source.path)) {
        const bytes = await readUserBytes(file);
        byFile.push([...objectsIn(file, () => decodeTextFile(bytes))]);
      }
    }
  }
  return byFile.flat();
}

/** Yields each object as soon as it is parsed, so that a large file's objects need not all be kept. @throws CliError */
export function* objectsIn(file: string, read: () => string): Generator<ManifestObject> {
  try {
    for (const { object, line } of parseManifests(read())) yield { object, file, line };
  } catch (cause) {
    const isInputError = cause instanceof TextFileError || cause instanceof YamlSyntaxError ||
      cause instanceof TypeError;
    if (!isInputError) throw cause;
    throw usageError(`Cannot use ${file}, ${cause.message}`, { cause });
  }
}

/** Returns the file itself, or the manifest files in a directory, selected as kubectl does. */
export async function filesAt(path: string): Promise<string[]> {
  if (!await mayExist(path)) throw usageError(`There is no file ${path}`);
  const names = await listDirectory(path);
  return names?.filter((name) => /\.(ya?ml|json)$/.test(name)).sort().map((name) => `${path}/${name}`) ?? [path];
}

export async function applyBootstrap(
  spec: ClusterSpec,
  { nodes, objects }: { readonly nodes: readonly NodeSettings[]; readonly objects: readonly ManifestObject[] },
  platform: PlatformWithClient,
): Promise<void> {
  await applyNodeSettings(spec, nodes, platform.client);
  if (objects.length > 0) await applyObjects(objects, adminTransport(spec, platform), platform);
}

/** Gives the nodes the labels and taints of a configuration file. */
export async function applyNodeSettings(
  spec: ClusterSpec,
  nodes: readonly NodeSettings[],
  client: RestClient,
): Promise<void> {
  await Promise.all(
    [...settingsByNodeName(nodes, spec)].map(([name, { labels, taints }]) =>
      client.patch<Node & KubeObject>(nodeResource, { name }, "strategic", {
        metadata: { labels },
        ...(taints.length === 0 ? {} : { spec: { taints } }),
      })
    ),
  );
}
