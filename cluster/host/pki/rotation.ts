/**
 * The file changes that replace a cluster's CAs and ServiceAccount key. A CA's `.crt` and `sa.pub` hold everything that
 * is trusted, the signer first. Each step is written to a journal before any file, so a killed one can be rolled forward.
 */
import { X509Certificate } from "node:crypto";
import { errorMessage } from "../../../base/errors.ts";
import { readText, removeDurably, writeText } from "../../../platform/files.ts";
import type { Disk } from "../../../platform/mod.ts";
import { clusterPaths } from "../../directory/mod.ts";
import { certificateAuthorities } from "../../model/mod.ts";
import { failedError, readTextIfPresent } from "../../system/mod.ts";
import { asSec1, renewInKubeconfigs } from "../kubeconfig/mod.ts";
import { pemBlocks } from "./pem_blocks.ts";

/** In `overlap` the new keys sign and the former ones are trusted. In the other steps, components have yet to restart. */
export type RotationStep = "trust" | "switch" | "overlap" | "drop";

const steps: readonly string[] = ["trust", "switch", "overlap", "drop"] satisfies RotationStep[];

/** Texts by their file name in `pki/`. */
type Files = Record<string, string>;

interface Journal {
  readonly step: RotationStep;
  /** In `overlap`, since when the kubelets have had only the new key's tokens, in ms since the epoch. */
  readonly switchedAtMs?: number;
  /** The new CAs and ServiceAccount key, until they sign. */
  readonly next?: Files;
  /** The step's files, and the replacements in kubeconfigs, until all are written. */
  readonly pending?: { readonly files: Files; readonly replaced: readonly (readonly [string, string])[] };
}

export interface RotationSite {
  /** The cluster's directory. */
  readonly root: string;
  readonly disk: Disk;
  readonly warn: (line: string) => void;
}

/** A serving certificate links to this many former CAs at most. */
const crossCertificatesMax = 3;

const publicFiles = [...certificateAuthorities.map((name) => `${name}.crt`), "sa.pub"];

/** Returns null if no rotation is in progress. @throws CliError if the journal is damaged */
export async function readRotationStep(root: string, disk: Disk): Promise<RotationStep | null> {
  return (await readJournal(root, disk))?.step ?? null;
}

/** Creates the new keys, and adds them to what is trusted. */
export async function trustNewKeys(site: RotationSite, cluster: string): Promise<void> {
  const { createAuthority, createSigningKey } = await import("../authority/mod.ts");
  const present = await readFiles(site);
  const { privateKey, publicKey } = await createSigningKey();
  const next: Files = { "sa.key": privateKey, "sa.pub": publicKey };
  // A name of its own lets every TLS library tell the new CA from the former one.
  const suffix = crypto.randomUUID().slice(0, 8);
  for (const name of certificateAuthorities.filter((each) => `${each}.key` in present)) {
    const { cert, key } = await createAuthority(`sauropod-${cluster}-${suffix}-${name}`);
    Object.assign(next, { [`${name}.crt`]: cert, [`${name}.key`]: key });
  }
  const files = Object.fromEntries(
    publicFiles.filter((file) => file in next).map((
      file,
    ) => [file, pemBlocks(present[file] ?? "").join("") + next[file]]),
  );
  await commit(site, { step: "trust", next }, present, files);
}

/** Makes the new keys the signers, and reissues every certificate of the former CAs with a new key. */
export async function switchToNewKeys(site: RotationSite): Promise<void> {
  const { crossSign, reissueCertificate } = await import("../authority/mod.ts");
  const present = await readFiles(site);
  const { next = {} } = await readJournal(site.root, site.disk) ?? {};
  const files = { ...next };
  for (const file of publicFiles.filter((each) => each in next)) {
    // The new key is last, even if it was renewed meanwhile.
    files[file] = next[file] + pemBlocks(present[file] ?? "").slice(0, -1).join("");
  }
  for (const name of certificateAuthorities.filter((each) => `${each}.key` in next)) {
    const pairIn = (from: Files) => ({ cert: from[`${name}.crt`] ?? "", key: from[`${name}.key`] ?? "" });
    const trusted = pemBlocks(pairIn(present).cert).map((pem) => new X509Certificate(pem).publicKey);
    // Running pods and copied kubeconfigs know only a former CA, and verify the servers through this certificate.
    const link = await crossSign(pairIn(next).cert, pairIn(present));
    for (const [file, text] of Object.entries(present)) {
      const keyFile = file.replace(/\.crt$/, ".key");
      if (!file.endsWith(".crt") || !(keyFile in present) || file.startsWith("external-etcd")) continue;
      const [leaf = "", ...links] = pemBlocks(text);
      const parsed = new X509Certificate(leaf);
      if (parsed.ca || !trusted.some((key) => parsed.verify(key))) continue;
      const { cert, key } = await reissueCertificate(leaf, pairIn(next));
      const chain = parsed.subjectAltName ? [link, ...links].slice(0, crossCertificatesMax) : [];
      Object.assign(files, { [file]: cert + chain.join(""), [keyFile]: key });
    }
  }
  await commit(site, { step: "switch" }, present, files);
}

/** Records that every component uses the new keys. */
export function beginOverlap({ root, disk }: RotationSite, switchedAtMs: number): Promise<void> {
  return writeJournal(root, disk, { step: "overlap", switchedAtMs });
}

/** Returns the time that {@linkcode beginOverlap} recorded. Earlier releases recorded none. */
export async function readSwitchTime({ root, disk }: RotationSite): Promise<number | undefined> {
  const { switchedAtMs } = await readJournal(root, disk) ?? {};
  return Number.isFinite(switchedAtMs) ? switchedAtMs : undefined;
}

/** Leaves only the signers trusted. */
export async function dropFormerKeys(site: RotationSite): Promise<void> {
  const present = await readFiles(site);
  const files = Object.fromEntries(
    publicFiles.filter((file) => file in present).map((file) => [file, pemBlocks(present[file] ?? "")[0] ?? ""]),
  );
  await commit(site, { step: "drop" }, present, files);
}

export function endRotation({ root, disk }: RotationSite): Promise<void> {
  return removeDurably(disk, `${root}/${clusterPaths.rotation}`);
}

/** Writes the files of a step that was interrupted, if there is one. Until then, keys and certificates may not match. */
export async function rollRotationForward({ root, disk, warn }: RotationSite): Promise<void> {
  const journal = await readJournal(root, disk);
  if (journal?.pending === undefined) return;
  const { pending: { files, replaced }, ...rest } = journal;
  for (const [file, text] of Object.entries(files)) await writeText(disk, `${root}/${clusterPaths.pki}/${file}`, text);
  await renewInKubeconfigs(root, new Map(replaced)).catch((error) =>
    warn(`Cannot update a kubeconfig, which deno task cluster start writes again: ${errorMessage(error)}`)
  );
  await writeJournal(root, disk, rest);
}

async function commit(site: RotationSite, journal: Journal, present: Files, files: Files): Promise<void> {
  const replaced = ["ca.crt", "admin.crt", "admin.key"].flatMap((file) => {
    const before = present[file];
    const after = files[file];
    if (before === undefined || after === undefined) return [];
    // Earlier releases wrote the key into kubeconfigs as it is in the file.
    return [[before, after] as const, ...file.endsWith(".key") ? [[asSec1(before), asSec1(after)] as const] : []];
  });
  await writeJournal(site.root, site.disk, { ...journal, pending: { files, replaced } });
  await rollRotationForward(site);
}

async function readFiles({ root, disk }: RotationSite): Promise<Files> {
  const files: Files = {};
  for (const file of await disk.list(`${root}/${clusterPaths.pki}`)) {
    if (/\.(crt|key|pub)$/.test(file)) files[file] = await readText(disk, `${root}/${clusterPaths.pki}/${file}`);
  }
  return files;
}

function writeJournal(root: string, disk: Disk, journal: Journal): Promise<void> {
  return writeText(disk, `${root}/${clusterPaths.rotation}`, JSON.stringify(journal));
}

async function readJournal(root: string, disk: Disk): Promise<Journal | null> {
  const path = `${root}/${clusterPaths.rotation}`;
  const text = await readTextIfPresent(path, disk);
  if (text === null) return null;
  try {
    const journal: Journal = JSON.parse(text);
    // A restored backup brings its journal along, so the names must not lead out of `pki/`.
    const names = Object.keys({ ...journal.next, ...journal.pending?.files });
    const isWhole = steps.includes(journal.step) && (journal.step !== "trust" || journal.next?.["ca.key"]) &&
      (journal.pending === undefined || Array.isArray(journal.pending.replaced) && journal.pending.files);
    if (isWhole && names.every((name) => /^[^/]+\.(crt|key|pub)$/.test(name))) return journal;
    throw new TypeError("it is not a journal");
  } catch (cause) {
    throw failedError(`Cannot read ${path}: it is damaged`, {
      hint: "delete it, and repeat the rotation of this cluster's certificates",
      cause,
    });
  }
}
