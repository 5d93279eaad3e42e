import { decodeTextFile } from "../../../base/text_file.ts";
import { adminTransport } from "../../host/access/mod.ts";
import { listDirectory, mayExist, readUserBytes, usageError } from "../../system/mod.ts";
import { objectsIn } from "./manifest_text.ts";
import type { ClusterSpec, ManifestObject, ManifestSource, NodeSettings } from "../../model/mod.ts";
import { applyObjects } from "./apply_objects.ts";
import type { PlatformWithClient } from "./wait_ready.ts";
import { applyNodeSettings } from "./node_settings.ts";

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
