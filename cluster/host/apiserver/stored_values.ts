import { featuresOf } from "../../../api/versions/mod.ts";
import { createStoredCodec, type StoredCodec } from "../../../apiserver/mod.ts";
import { errorMessage } from "../../../base/errors.ts";
import { decodeTextFile } from "../../../base/text_file.ts";
import { loadCiphers } from "../../../platform/deno/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import { clusterPaths } from "../../directory/mod.ts";
import type { ClusterSpec } from "../../model/mod.ts";
import { failedError } from "../../system/mod.ts";
import { parseEncryptionRules } from "./encryption_keys.ts";

/** Returns the codec of the apiservers that run in the cluster's directory `root`. @throws CliError */
export async function loadStoredCodec(
  spec: ClusterSpec,
  root: string,
  { disk, random }: Pick<Platform, "disk" | "random">,
): Promise<StoredCodec> {
  const path = `${root}/${clusterPaths.encryption}`;
  const rules = spec.apiServer?.encryption !== true
    ? []
    : await disk.readFile(path).then((bytes) => parseEncryptionRules(decodeTextFile(bytes))).catch((cause) => {
      throw failedError(`Cannot use ${path}: ${errorMessage(cause)}`, { cause });
    });
  return createStoredCodec(rules, { ciphers: await loadCiphers(), random, features: featuresOf(spec) });
}
