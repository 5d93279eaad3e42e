/** Reads a file of `bench`, and tells its format. */
import { decodeUserText, listDirectory, readStandardInput, readUserBytes } from "../../../cluster/system/mod.ts";
import type { ClusterSource, Input } from "../../engine/input/mod.ts";
import { maxInputBytes } from "../../engine/limits.ts";
import * as limits from "../limits.ts";

export type InputFile =
  | { readonly format: "table"; readonly file: string; readonly text: string }
  | { readonly format: "scheduler_perf"; readonly file: string }
  | { readonly format: "manifests"; readonly file: string; readonly cluster: Input };

async function readManifests(file: string, source: ClusterSource): Promise<InputFile> {
  // The import is lazy, because the replay of a trace should not wait for the API's rules.
  const { readCluster } = await import("../../engine/input/mod.ts");
  return { format: "manifests", file, cluster: await readCluster(source) };
}

/** @param path a file, a directory of manifests, or `-` @throws CliError */
export async function readInputFile(path: string): Promise<InputFile> {
  if (await listDirectory(path).catch(() => null) !== null) return await readManifests(path, { file: path });
  const isManifestName = /\.(ya?ml|json)$/i.test(path);
  const file = path === "-" ? "standard input" : path;
  const text = path === "-"
    ? await readStandardInput(maxInputBytes)
    : decodeUserText(await readUserBytes(path, isManifestName ? maxInputBytes : limits.maxTraceBytes), path);
  const head = /\.[ct]sv$/i.test(file) ? "" : text.slice(0, 2 ** 16);
  if (/\bworkloadTemplate"?\s*:/.test(head)) return { format: "scheduler_perf", file };
  if (isManifestName || /\bapiVersion"?\s*:/.test(head)) return await readManifests(file, { file, text });
  return { format: "table", file, text };
}

/** Lists the objects of a running cluster. @throws CliError */
export function readKubeconfigCluster(kubeconfig: string, context: string | undefined): Promise<InputFile> {
  return readManifests(kubeconfig, { kubeconfig, context });
}
