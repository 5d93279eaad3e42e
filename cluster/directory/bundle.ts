/**
 * Finds the bundle that components run from, and keeps a checkout's up to date. Loading hundreds of separate modules
 * doubles a process's startup time and keeps their sources in memory (docs/adr/0053). In a checkout, a bundle's name is
 * a fingerprint of the sources, so a stale one is never run. Without a bundle, the sources run directly.
 */
import { crc32c } from "../../base/crc32c.ts";
import { utf8 } from "../../base/bytes.ts";
import { isCompiled, packagedBundle, packagedEnvtestBundle } from "../../platform/program/mod.ts";
import { exists, orNull, syncTree } from "../system/mod.ts";
import { bundleAddOn, bundleComponents, bundleEntries, entryFile, minify } from "./bundler.ts";
import { lockBundle, ownBundle } from "./own_bundle.ts";
import type { Program } from "./program.ts";
import { scanSources, sourceVersion, versionFile } from "./sources.ts";

/** Writes one part of a bundle into its directory. */
type Part = (program: Program, into: string) => Promise<void>;

const parts: readonly Part[] = [
  bundleComponents,
  // Prebundle DNS, which nearly every cluster runs. Otherwise each kubelet would bundle it after every `up`.
  (program, into) => bundleAddOn(program, "dns", into),
];
const cache = ".cache";
const envtestSuffix = "-envtest";
/** The minimum age at which an unlocked bundle is deleted. It gives a new bundle's supervisor time to lock it. */
const minAgeMs = 600_000;
/** How long a source fingerprint is cached, so that components starting together share one scan. */
const freshMs = 5_000;

/**
 * Builds the bundle for the current sources unless it exists. Returns false if bundling is turned off.
 * @param report receives a line for each part that has been built
 * @throws the reason why the bundle cannot be made
 */
export function makeBundle(program: Program, report: (line: string) => void = () => {}): Promise<boolean> {
  let built = 0;
  const reporting = parts.map((make): Part => async (program, into) => {
    await make(program, into);
    report(`Bundled the components: part ${++built} of ${parts.length}`);
  });
  return makeNamed(program, "", [...reporting, writeVersion]);
}

async function writeVersion(program: Program, into: string): Promise<void> {
  await Deno.writeTextFile(`${into}/${versionFile}`, sourceVersion(program));
}

export const envtestEntries: readonly string[] = ["envtest", "envtest_etcd"];

/**
 * Locks the bundle of {@linkcode envtestEntries} until disposal. Returns null if bundling is turned off.
 * @throws the reason why the bundle cannot be made
 */
export async function lockEnvtestBundle(program: Program): Promise<Disposable & { directory: string } | null> {
  if (isCompiled()) return { directory: program.file(packagedEnvtestBundle), [Symbol.dispose]() {} };
  const isBuilt = await makeNamed(program, envtestSuffix, [
    (program, into) => bundleEntries(program, envtestEntries, into),
  ]);
  const directory = isBuilt ? bundleOf(program, envtestSuffix) : null;
  const handle = directory === null ? null : lockIfPresent(directory);
  if (directory === null || handle === null) return null;
  return { directory, [Symbol.dispose]: () => handle.close() };
}

/** Returns null if the bundle is absent or unreadable, or was deleted while this process waited for the lock. */
function lockIfPresent(directory: string): Deno.FsFile | null {
  const handle = orNull(() => lockBundle(directory));
  if (handle === null || exists(directory)) return handle;
  handle.close();
  return null;
}

async function makeNamed(program: Program, suffix: string, wanted: readonly Part[]): Promise<boolean> {
  const target = scanForBundle(program, suffix);
  if (target === null) return false;
  if (exists(target)) return true;
  // Skip bundling under sudo, because root-owned files would block the checkout's owner.
  if (Deno.statSync(program.file("")).uid !== Deno.uid()) {
    throw new Error(`${program.file("")} belongs to another user, who makes the bundle by running this command`);
  }
  const tempDirectory = program.file(`${cache}/${crypto.randomUUID()}.entry`);
  try {
    await Deno.mkdir(tempDirectory, { recursive: true });
    removeUnused(program.file(cache), ["", envtestSuffix].map((each) => bundleOf(program, each)));
    // All parts must have ended before their directory is removed.
    const results = await Promise.allSettled(wanted.map((make) => make(program, tempDirectory)));
    for (const result of results) if (result.status === "rejected") throw result.reason;
    await minify(program, tempDirectory);
    if (bundleOf(program, suffix) !== target) throw new Error("the sources changed meanwhile");
    await syncTree(tempDirectory);
    await Deno.rename(tempDirectory, target);
  } catch (error) {
    // A concurrent `up` may have finished first.
    if (!exists(target)) throw error;
  } finally {
    await Deno.remove(tempDirectory, { recursive: true }).catch(() => {});
  }
  return true;
}

/** Resolves an entry name to its bundled or source file, and locks every bundle it returns until disposal. */
export class EntryFileResolver implements Disposable {
  readonly #program: Program;
  readonly #lockedBundles = new Map<string, Deno.FsFile>();
  #bundle: string | null = null;
  #scannedAt = -Infinity;

  constructor(program: Program) {
    this.#program = program;
  }

  of(name: string): string {
    return this.bundled(name) ?? this.#program.file(entryFile(name));
  }

  /** Returns the bundled form of `cluster/entry/NAME.ts`, or null if the current sources have no bundle. */
  bundled(name: string): string | null {
    if (performance.now() - this.#scannedAt > freshMs) {
      this.#bundle = bundleOf(this.#program);
      this.#scannedAt = performance.now();
    }
    const bundle = this.#bundle;
    if (bundle === null) return null;
    // Nothing prunes the package's bundle.
    if (!isCompiled() && !this.#lockedBundles.has(bundle)) {
      const handle = lockIfPresent(bundle);
      if (handle === null) return null;
      this.#lockedBundles.set(bundle, handle);
    }
    return exists(`${bundle}/${name}.js`) ? `${bundle}/${name}.js` : null;
  }

  [Symbol.dispose](): void {
    for (const directory of this.#lockedBundles.values()) directory.close();
  }
}

/** Like {@linkcode scanForBundle}, but also returns null if the scan fails, as it can while the sources change. */
function bundleOf(program: Program, suffix = ""): string | null {
  try {
    return scanForBundle(program, suffix);
  } catch {
    return null;
  }
}

/** Returns the bundle directory for the current sources, which may not exist yet, or null if bundling is off. */
function scanForBundle(program: Program, suffix: string): string | null {
  // Profiling needs the sources, because profiles identify functions by file.
  if (Deno.env.has("SAUROPOD_PROFILE") || Deno.env.get("SAUROPOD_BUNDLE") === "0") return null;
  if (isCompiled()) return program.file(packagedBundle);
  // Skip the scan in a process just started from a bundle, because its parent has just done it.
  if (suffix === "" && ownBundle !== null && performance.now() < freshMs) return ownBundle;
  const lines = [Deno.version.deno];
  for (const [path, { size, mtime }] of scanSources(program)) lines.push(`${path} ${size} ${mtime?.getTime()}`);
  return program.file(`${cache}/${crc32c(utf8(lines.sort().join("\n"))).toString(16)}${suffix}.entry`);
}

/** Deletes the old bundles that no process has locked, except those of the `current` sources. */
function removeUnused(parent: string, current: readonly (string | null)[]): void {
  for (const { name } of Deno.readDirSync(parent)) {
    if (!name.endsWith(".entry") || current.includes(`${parent}/${name}`)) continue;
    // A concurrent build may have renamed or deleted it.
    using directory = orNull(() => Deno.openSync(`${parent}/${name}`));
    if (directory === null) continue;
    const ageMs = Date.now() - (directory.statSync().mtime?.getTime() ?? 0);
    if (ageMs > minAgeMs && directory.tryLockSync(true)) Deno.removeSync(`${parent}/${name}`, { recursive: true });
  }
}
