import { X509Certificate } from "node:crypto";
import { isIpv4 } from "../../../api/names.ts";
import type { Disk } from "../../../platform/mod.ts";
import { clusterPaths, dataDirectory } from "../../directory/mod.ts";
import { listDirectory, mayExist, readTextIfPresent, writeDurableFile } from "../../system/mod.ts";
import type { CertificateAuthority, KeyPair, LeafRequest } from "../authority/mod.ts";
import { certificateAuthorities, certificatesOf, type ClusterSpec } from "../../model/mod.ts";
import { findDamagedPkiFiles, signingFiles } from "./integrity.ts";
import { withFirstBlock } from "./pem_blocks.ts";

/** Issues the certificates that the component definitions ask for. A certificate's subject is its holder's identity. */

/** Generates all keys and certificates of a new cluster. */
export async function writeIdentities(spec: ClusterSpec): Promise<void> {
  const directory = `${dataDirectory(spec.name)}/${clusterPaths.pki}`;
  await Deno.mkdir(directory, { recursive: true, mode: 0o700 });
  // Imported lazily, because loading the X.509 library would slow every other command by 100 ms.
  const { createAuthority, createSigningKey } = await import("../authority/mod.ts");
  const signing = await createSigningKey();
  await Promise.all([
    writeDurableFile(`${directory}/sa.key`, signing.privateKey),
    writeDurableFile(`${directory}/sa.pub`, signing.publicKey),
    ...certificateAuthorities.map(async (name) => {
      const authority = await createAuthority(`sauropod-${spec.name}-${name}`);
      const own = certificatesOf(spec).filter((each) => each.authority === name);
      await Promise.all([
        writePair(`${directory}/${name}`, authority),
        ...own.map(async (each) => writePair(`${directory}/${each.file}`, await authority.issue(each))),
      ]);
    }),
  ]);
}

/** Issues certificates for new components, and reissues those that lack a required name or address. */
export async function issueMissingCertificates(
  spec: ClusterSpec,
  clusterDirectory = dataDirectory(spec.name),
): Promise<void> {
  const directory = `${clusterDirectory}/${clusterPaths.pki}`;
  const definitions = certificatesOf(spec);
  for (const name of certificateAuthorities) {
    const pair = await readPair(`${directory}/${name}`);
    if (pair === null) continue; // Older clusters lack this CA.
    // The X.509 library is loaded only if a certificate is missing.
    const issue: Issue = async (request) =>
      (await (await import("../authority/mod.ts")).loadAuthority(pair)).issue(request);
    const own = definitions.filter((each) => each.authority === name);
    await Promise.all(own.map((each) => complete(`${directory}/${each.file}`, each, issue)));
  }
}

/**
 * Repairs the empty keys and certificates that a loss of power may have left, as far as their CA can issue them again.
 * Those of a node or member that was not yet in the spec are removed, because they would stop every `start`.
 */
export async function reissueEmptyCertificates(spec: ClusterSpec, disk: Disk): Promise<void> {
  const directory = `${dataDirectory(spec.name)}/${clusterPaths.pki}`;
  const empty: string[] = [];
  for (const file of await listDirectory(directory, disk).catch(() => null) ?? []) {
    if ((await disk.stat(`${directory}/${file}`))?.size === 0) empty.push(file);
  }
  if (empty.length === 0) return;
  // If this fails too, the check of the files that follows names them.
  await issueMissingCertificates(spec).catch(() => {});
  if (spec.joined !== undefined) return; // It needs certificates that the spec does not list.
  const needed = [
    ...certificatesOf(spec).flatMap(({ file }) => [`${file}.crt`, `${file}.key`]),
    ...signingFiles(() => true),
  ];
  const damaged = await findDamagedPkiFiles(spec.name, disk);
  for (
    const file of empty.filter((each) => damaged.includes(`${clusterPaths.pki}/${each}`) && !needed.includes(each))
  ) {
    await disk.remove(`${directory}/${file}`);
  }
}

type Issue = CertificateAuthority["issue"];

async function complete(path: string, request: LeafRequest, issue: Issue): Promise<void> {
  const existingPair = await readPair(path);
  if (existingPair === null) return await writePair(path, await issue(request));
  const parsed = new X509Certificate(existingPair.cert);
  const existingSans = new Set(parsed.subjectAltName?.split(", "));
  if ((request.names ?? []).every((name) => existingSans.has(`${isIpv4(name) ? "IP Address" : "DNS"}:${name}`))) return;
  // Keep the key, so that a component starting right now reads a matching pair.
  const { cert } = await issue({ ...request, replaces: existingPair });
  await writeDurableFile(`${path}.crt`, withFirstBlock(existingPair.cert, cert));
}

async function readPair(path: string): Promise<KeyPair | null> {
  const [cert, key] = await Promise.all([readTextIfPresent(`${path}.crt`), readTextIfPresent(`${path}.key`)]);
  // Releases up to commit acf87eb6 did not sync these files, so a loss of power may have left them empty.
  return !cert || !key ? null : { cert, key };
}

async function writePair(path: string, { cert, key }: KeyPair): Promise<void> {
  // An empty certificate makes a pair that is interrupted half-way be issued again.
  if (await mayExist(`${path}.crt`)) await writeDurableFile(`${path}.crt`, "");
  await writeDurableFile(`${path}.key`, key);
  await writeDurableFile(`${path}.crt`, cert);
}
