/** Checks that a backup or restore includes everything the cluster needs, so that unusable data is reported. */
import { isObjectKey, type StoredCodec, UnreadableValueError } from "../../../apiserver/mod.ts";
import type { Disk, Platform } from "../../../platform/mod.ts";
import { readBackup } from "../../../store/mod.ts";
import { configPaths, loadStoredCodec } from "../../host/apiserver/mod.ts";
import { exists, failedError } from "../../system/mod.ts";
import { clusterPaths, dataDirectory } from "../../directory/mod.ts";
import { signingFiles } from "../../host/pki/mod.ts";
import type { ClusterSpec } from "../../model/mod.ts";
import { readSavedObjects } from "./objects.ts";

/** Refuses a cluster that lacks a key or a configuration file. Certificates are not checked: a restore issues them. */
export function requireKeyFiles(spec: ClusterSpec): void {
  const directory = dataDirectory(spec.name);
  const isPresent = (path: string) => exists(`${directory}/${path}`);
  const inPki = (file: string) => `${clusterPaths.pki}/${file}`;
  const missing = [...signingFiles((file) => isPresent(inPki(file))).map(inPki), ...configPaths(spec.apiServer ?? {})]
    .filter((path) => !isPresent(path));
  if (missing.length === 0) return;
  throw failedError(`Cannot save cluster "${spec.name}": ${directory} lacks ${missing.join(", ")}`, {
    hint: "no backup could be restored without them: put them back, or restore an earlier backup",
  });
}

/**
 * Returns the images that a snapshot's objects name, and the paths of this machine's bound volumes that are gone.
 * @throws CliError for a value that the cluster's keys cannot read
 */
export async function inspectSavedStore(spec: ClusterSpec, snapshot: string, platform: Platform) {
  const directory = dataDirectory(spec.name);
  const codec = await loadStoredCodec(spec, directory, platform);
  const source = { directory, machine: spec.joined?.node ?? "" };
  const { images, volumes } = await readSavedObjects(platform.disk, snapshot, codec, source).catch((cause) => {
    if (!(cause instanceof UnreadableValueError)) throw cause;
    throw failedError(`Cannot save cluster "${spec.name}": ${cause.message}`, {
      hint: `an earlier backup is unchanged. Put the key back into ${directory}/${clusterPaths.encryption}, ` +
        "or delete the value with etcdctl",
      cause,
    });
  });
  const paths = volumes.map((each) => `${directory}/${clusterPaths.volumes}/${each}`);
  return { images, missingVolumes: paths.filter((path) => !exists(path)) };
}

/** Returns why the first value of a snapshot that cannot be decrypted fails, or null. @throws StoreError, DiskError */
export async function findUndecryptable(disk: Disk, snapshot: string, codec: StoredCodec): Promise<string | null> {
  try {
    await readBackup(disk, snapshot, (block) => {
      for (const kv of block.kind === "pairs" ? block.pairs : []) if (isObjectKey(kv.key)) codec.decrypt(kv);
    });
    return null;
  } catch (error) {
    if (error instanceof UnreadableValueError) return error.message;
    throw error;
  }
}

/** Refuses a snapshot with a value that the cluster's keys cannot decrypt. @throws CliError, StoreError, DiskError */
export async function requireDecryptable(spec: ClusterSpec, snapshot: string, platform: Platform): Promise<void> {
  const codec = await loadStoredCodec(spec, dataDirectory(spec.name), platform);
  const problem = await findUndecryptable(platform.disk, snapshot, codec);
  if (problem === null) return;
  throw failedError(`Cannot restore ${snapshot}: ${problem.replace("no key", "no key of this cluster")}`, {
    hint: "give the saved cluster's config/encryption.yaml to --encryption-provider-config; " +
      "with --replace, add its rules and keys to this cluster's",
  });
}
