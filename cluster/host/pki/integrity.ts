import { createPrivateKey, createPublicKey, type KeyObject, X509Certificate } from "node:crypto";
import { extname } from "node:path";
import type { Disk } from "../../../platform/mod.ts";
import { clusterPaths, dataDirectory } from "../../directory/mod.ts";
import { certificateAuthorities, certificatesOf, type ClusterSpec, isWorkerOnly } from "../../model/mod.ts";
import { failedError, listDirectory, readTextIfPresent } from "../../system/mod.ts";
import { pemBlocks } from "./pem_blocks.ts";

const parsers: Readonly<Record<string, (pem: string) => unknown>> = {
  ".crt": (pem) => new X509Certificate(pem),
  ".key": createPrivateKey,
  ".pub": createPublicKey,
};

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
      if (text === null) continue;
      const [first = "", ...others] = pemBlocks(text);
      for (const block of extname(file) === ".key" ? [first] : [first, ...others]) parse(block);
    } catch {
      damaged.push(`${clusterPaths.pki}/${file}`);
    }
  }
  return damaged;
}

/** Returns the files in `pki/` without which no certificate or token can be issued. */
export function signingFiles(isPresent: (file: string) => boolean): string[] {
  const pairs = certificateAuthorities.map((name) => [`${name}.crt`, `${name}.key`]);
  // Clusters of the first release have no front-proxy CA.
  return [
    ...pairs.filter((pair) => !pair.join().includes("front-proxy") || pair.some(isPresent)).flat(),
    "sa.key",
    "sa.pub",
  ];
}

/**
 * Explains which of the files that the components need are missing or do not fit together. They must be parsable.
 * @param external the files for an external etcd, which only have to exist
 */
export async function findUnusablePkiFiles(
  spec: ClusterSpec,
  external: readonly string[],
  disk: Disk,
): Promise<string[]> {
  const directory = `${dataDirectory(spec.name)}/${clusterPaths.pki}`;
  const texts = new Map<string, string>();
  for (const file of await listDirectory(directory, disk) ?? []) {
    texts.set(file, await readTextIfPresent(`${directory}/${file}`, disk).catch(() => null) ?? "");
  }
  const signing = isWorkerOnly(spec) ? ["ca.crt"] : signingFiles((file) => texts.has(file));
  const leaves = [
    ...isWorkerOnly(spec) ? [] : certificatesOf(spec).filter(({ authority }) => signing.includes(`${authority}.crt`)),
    ...spec.joined === undefined
      ? []
      : ["", "-serving"].map((end) => ({ file: `${spec.joined?.node}${end}`, authority: "ca" })),
    ...isWorkerOnly(spec) ? [{ file: "proxy", authority: "ca" }] : [],
  ];
  const missing = [...signing, ...leaves.flatMap(({ file }) => [`${file}.crt`, `${file}.key`]), ...external]
    .filter((file) => !texts.get(file));
  if (missing.length > 0) return [`${directory} lacks ${[...new Set(missing)].join(", ")}`];
  const blocks = (file: string) => pemBlocks(texts.get(file) ?? "");
  const certificates = (name: string) => blocks(`${name}.crt`).map((pem) => new X509Certificate(pem));
  const der = (key: KeyObject) => key.export({ type: "spki", format: "der" }).toString("hex");
  const fits = (name: string, publicKeys: readonly KeyObject[]) =>
    publicKeys.map(der).includes(der(createPublicKey(createPrivateKey(blocks(`${name}.key`)[0] ?? ""))));
  const mismatched = [
    ...signing.flatMap((file) => /^(.*)\.key$/.exec(file)?.[1] ?? []),
    ...leaves.map(({ file }) => file),
  ]
    .filter((name) =>
      !fits(
        name,
        name === "sa"
          ? blocks("sa.pub").map((pem) => createPublicKey(pem))
          : certificates(name).map((it) => it.publicKey),
      )
    );
  const foreign = leaves.filter(({ file, authority }) =>
    !certificates(authority).some(({ publicKey }) => certificates(file)[0]?.verify(publicKey))
  );
  return [
    ...mismatched.map((name) => `${directory}/${name}.key does not belong to ${name}.${name === "sa" ? "pub" : "crt"}`),
    ...foreign.map(({ file, authority }) => `${directory}/${file}.crt was not issued by ${authority}.crt`),
  ];
}

/** @throws CliError if a key or certificate of the cluster is damaged */
export async function requireIntactPki(name: string, disk: Disk): Promise<void> {
  const damaged = await findDamagedPkiFiles(name, disk);
  if (damaged.length === 0) return;
  throw failedError(`In ${dataDirectory(name)}, these files are unreadable or damaged: ${damaged.join(", ")}`, {
    hint: `check their owner and mode, put copies back, or deno task cluster backup restore --name ${name} FILE`,
  });
}
