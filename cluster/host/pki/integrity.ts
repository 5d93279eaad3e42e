import { createPrivateKey, createPublicKey, X509Certificate } from "node:crypto";
import { extname } from "node:path";
import type { Disk } from "../../../platform/mod.ts";
import { clusterPaths, dataDirectory } from "../../directory/mod.ts";
import { failedError, listDirectory, readTextIfPresent } from "../../system/mod.ts";

const parsers: Readonly<Record<string, (pem: string) => unknown>> = {
  ".crt": (pem) => new X509Certificate(pem),
  ".key": createPrivateKey,
  ".pub": createPublicKey,
};

/** Deno's parsers refuse text around a PEM block, which its TLS accepts. */
const pemBlock = /-----BEGIN (?!EC PARAMETERS)[^]*?-----END [A-Z ]+-----/;

/** Returns the paths, within the cluster's directory, of its own keys and certificates that cannot be read or parsed. */
export async function findDamagedPkiFiles(name: string, disk: Disk): Promise<string[]> {
  const directory = `${dataDirectory(name)}/${clusterPaths.pki}`;
  const files = await listDirectory(directory, disk).catch(() => undefined);
  if (files === undefined) return [clusterPaths.pki];
  const damaged: string[] = [];
  // The files for an external etcd are the user's, and may hold a key and a certificate together.
  for (const file of (files ?? []).filter((each) => !each.startsWith("external-etcd")).sort()) {
    const parse = parsers[extname(file)];
    if (parse === undefined) continue;
    try {
      const text = await readTextIfPresent(`${directory}/${file}`, disk);
      if (text !== null) parse(pemBlock.exec(text)?.[0] ?? "");
    } catch {
      damaged.push(`${clusterPaths.pki}/${file}`);
    }
  }
  return damaged;
}

/** @throws CliError if a key or certificate of the cluster is damaged */
export async function requireIntactPki(name: string, disk: Disk): Promise<void> {
  const damaged = await findDamagedPkiFiles(name, disk);
  if (damaged.length === 0) return;
  throw failedError(`In ${dataDirectory(name)}, these files are unreadable or damaged: ${damaged.join(", ")}`, {
    hint: `check their owner and mode, put copies back, or deno task cluster backup restore --name ${name} FILE`,
  });
}
