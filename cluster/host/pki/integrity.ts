import { createPrivateKey, createPublicKey, X509Certificate } from "node:crypto";
import { extname } from "node:path";
import type { Disk } from "../../../platform/mod.ts";
import { dataDirectory, layout } from "../../directory/mod.ts";
import { entriesOf, failedError, readTextIfPresent } from "../../system/mod.ts";

const parsers: Readonly<Record<string, (pem: string) => unknown>> = {
  ".crt": (pem) => new X509Certificate(pem),
  ".key": createPrivateKey,
  ".pub": createPublicKey,
};

/** Returns the paths, within the cluster's directory, of the keys and certificates that cannot be parsed. */
export async function damagedPki(name: string, disk: Disk): Promise<string[]> {
  const directory = `${dataDirectory(name)}/${layout.pki}`;
  const damaged: string[] = [];
  for (const file of (await entriesOf(directory, disk) ?? []).sort()) {
    const parse = parsers[extname(file)];
    const pem = parse === undefined ? null : await readTextIfPresent(`${directory}/${file}`, disk);
    try {
      if (pem !== null) parse?.(pem);
    } catch {
      damaged.push(`${layout.pki}/${file}`);
    }
  }
  return damaged;
}

/** @throws CliError if a key or certificate of the cluster is damaged */
export async function requireIntactPki(name: string, disk: Disk): Promise<void> {
  const damaged = await damagedPki(name, disk);
  if (damaged.length === 0) return;
  throw failedError(`In ${dataDirectory(name)}, these files are damaged: ${damaged.join(", ")}`, {
    hint: `put them back, or deno task cluster backup restore --name ${name} FILE`,
  });
}
