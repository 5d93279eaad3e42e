/** Reads a file of `bench`, and tells its format. */
import { gunzipSync } from "node:zlib";
import {
  CliError,
  decodeUserText,
  listDirectory,
  readStandardInputBytes,
  readUserBytes,
  usageError,
} from "../../../cluster/system/mod.ts";
import { isArchive } from "../../input/dumps/archive.ts";
import { textWithLogs } from "../../input/dumps/logs.ts";
import { kubeconfigNameOf } from "../../input/kubeconfig_source.ts";
import { maxInputBytes } from "../../input/limits.ts";
import type { ClusterSource, Input, ManifestOptions } from "../../input/mod.ts";
import * as limits from "../limits.ts";
import {
  otherBenchmarkOf,
  unsupportedBinaryOf,
  type UnsupportedFormat,
  unsupportedTextOf,
} from "./formats/unsupported.ts";
import { isJsonTrace } from "./trace.ts";

export type InputFile =
  | { readonly format: "table"; readonly file: string; readonly text: string }
  | { readonly format: "scheduler_perf"; readonly file: string }
  | { readonly format: "manifests"; readonly file: string; readonly cluster: Input };

async function readManifests(file: string, source: ClusterSource, options: ManifestOptions = {}): Promise<InputFile> {
  // The import is lazy, because the replay of a trace should not wait for the API's rules.
  const { readCluster } = await import("../../input/mod.ts");
  return { format: "manifests", file, cluster: await readCluster(source, options) };
}

/** Stops at the limit, so that a small file cannot unpack to a large one. @throws CliError */
function gunzip(bytes: Uint8Array, file: string): Uint8Array {
  try {
    return gunzipSync(bytes, { maxOutputLength: limits.maxTraceBytes });
  } catch (cause) {
    const why = cause instanceof RangeError
      ? `it unpacks to more than ${limits.maxTraceBytes / 2 ** 20} MiB`
      : "it is compressed with gzip, and is damaged or incomplete";
    throw usageError(`Cannot read ${file}: ${why}`, { cause });
  }
}

function refuseFormat(file: string, format: UnsupportedFormat | undefined): void {
  if (format) throw usageError(`Cannot use ${file}: it is ${format.what}, which bench does not read`, format);
}

/** @param path a file, an archive, a directory, or `-` @param isTable whether a flag says so @throws CliError */
export async function readInputFile(path: string, isTable = false, options: ManifestOptions = {}): Promise<InputFile> {
  if (await listDirectory(path).catch(() => null) !== null) return await readManifests(path, { file: path }, options);
  const plainPath = path.replace(/\.gz$/i, "");
  const isManifestName = /\.(ya?ml|json)$/i.test(plainPath);
  const file = path === "-" ? "standard input" : path;
  const stored = path === "-" ? await readStandardInputBytes(maxInputBytes) : await readUserBytes(
    path,
    isManifestName || /\.(tar|tgz)$/i.test(plainPath) ? maxInputBytes : limits.maxTraceBytes,
  );
  if (!isTable && await isArchive(file, stored)) return await readManifests(file, { file, archive: stored }, options);
  const bytes = stored[0] === 0x1f && stored[1] === 0x8b ? gunzip(stored, file) : stored;
  refuseFormat(file, unsupportedBinaryOf(bytes));
  const text = textWithLogs(bytes) ?? decodeUserText(bytes, file);
  const head = /\.[ct]sv$/i.test(plainPath) ? "" : text.slice(0, limits.maxHeaderLength);
  if (isTable) return { format: "table", file, text };
  if (/\bworkloadTemplate"?\s*:/.test(head)) return { format: "scheduler_perf", file };
  if (!/\bapiVersion"?\s*:/.test(head)) {
    if (!isManifestName || isJsonTrace(head)) return { format: "table", file, text };
    refuseFormat(file, /^\s*[[{]/.test(head) ? unsupportedTextOf(text) : otherBenchmarkOf(text));
  }
  return await readManifests(file, { file, text }, options).catch((cause) => {
    const other = otherBenchmarkOf(text);
    if (other === undefined || !(cause instanceof CliError)) throw cause;
    const message = `${file} looks like ${other.what}, which bench does not read. ${cause.message}`;
    throw usageError(message, { hint: other.hint, cause });
  });
}

/** Lists the objects of a running cluster. @throws CliError */
export function readKubeconfigCluster(
  kubeconfig: string | undefined,
  context: string | undefined,
  isForInstallation: boolean,
): Promise<InputFile> {
  return readManifests(kubeconfigNameOf({ kubeconfig, context }), { kubeconfig, context, isForInstallation });
}
