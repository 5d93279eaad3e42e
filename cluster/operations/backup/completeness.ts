/** Checks that a backup or restore includes everything the cluster needs, so that unusable data is reported. */
import { isEncrypted, transformerOf } from "../../../apiserver/mod.ts";
import { fromUtf8 } from "../../../base/bytes.ts";
import { loadCiphers } from "../../../platform/deno/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import { readBackup } from "../../../store/mod.ts";
import type { KeyValue } from "../../../store/types.ts";
import { configPaths, parseEncryptionRules } from "../../host/apiserver/mod.ts";
import { exists, failedError } from "../../system/mod.ts";
import { clusterPaths, dataDirectory } from "../../directory/mod.ts";
import { readEncryptionConfig } from "../machines/mod.ts";
import { certificateAuthorities, type ClusterSpec } from "../../model/mod.ts";
import { boundLocalVolumes } from "./objects.ts";

/** Refuses a cluster that lacks a key or a configuration file. Certificates are not checked: a restore issues them. */
export function requireKeyFiles(spec: ClusterSpec): void {
  const directory = dataDirectory(spec.name);
  const pairs = certificateAuthorities.map((name) => ["crt", "key"].map((end) => `${clusterPaths.pki}/${name}.${end}`));
  const isPresent = (path: string) => exists(`${directory}/${path}`);
  // Clusters of the first release have no front-proxy CA.
  const needed = pairs.filter((pair) => !pair.join().includes("front-proxy") || pair.some(isPresent)).flat();
  const missing = [
    ...needed,
    `${clusterPaths.pki}/sa.key`,
    `${clusterPaths.pki}/sa.pub`,
    ...configPaths(spec.apiServer ?? {}),
  ]
    .filter((path) => !isPresent(path));
  if (missing.length === 0) return;
  throw failedError(`Cannot save cluster "${spec.name}": ${directory} lacks ${missing.join(", ")}`, {
    hint: "no backup could be restored without them: put them back, or restore an earlier backup",
  });
}

/** Returns the paths of this machine's bound volumes whose directories are gone. */
export async function missingVolumes(spec: ClusterSpec, snapshot: string, { disk }: Platform): Promise<string[]> {
  const handles = await boundLocalVolumes(disk, snapshot, spec.joined?.node ?? "");
  return handles.map((handle) => `${dataDirectory(spec.name)}/${clusterPaths.volumes}/${handle}`)
    .filter((path) => !exists(path));
}

/** Refuses a snapshot with a value that the cluster's keys cannot decrypt. @throws StoreError, DiskError */
export async function requireDecryptable(spec: ClusterSpec, snapshot: string, platform: Platform): Promise<void> {
  const rules = spec.apiServer?.encryption === true
    ? parseEncryptionRules(await readEncryptionConfig(platform.disk, dataDirectory(spec.name)))
    : [];
  const deps = { ciphers: await loadCiphers(), random: platform.random };
  const transformers = rules.map(({ providers }) => transformerOf(providers, deps));
  const canDecrypt = ({ key, value }: KeyValue) =>
    transformers.some((transformer) => {
      try {
        return transformer.open(value, key).plain.length > 0;
      } catch {
        return false;
      }
    });
  let unreadable: KeyValue | undefined;
  await readBackup(platform.disk, snapshot, (block) => {
    if (block.kind === "pairs") unreadable ??= block.pairs.find((kv) => isEncrypted(kv.value) && !canDecrypt(kv));
  });
  if (unreadable === undefined) return;
  throw failedError(`Cannot restore ${snapshot}: no key of this cluster decrypts ${fromUtf8(unreadable.key)}`, {
    hint: "give the saved cluster's config/encryption.yaml to --encryption-provider-config; " +
      "with --replace, add its keys to this cluster's",
  });
}
