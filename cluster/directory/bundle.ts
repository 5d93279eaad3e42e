/**
 * Bundles a checkout's components. Loading hundreds of separate modules doubles a process's startup time and keeps
 * their sources in memory (docs/adr/0053). A bundle's name is a fingerprint of the sources, so a stale one is never
 * run. Without a bundle, the sources run directly.
 */
import { basename } from "node:path";
import { crc32c } from "../../base/crc32c.ts";
import { utf8 } from "../../base/bytes.ts";
import { isCompiled, packagedEnvtestBundle } from "../../platform/program/mod.ts";
import { downloadTimeoutMs, exists, runWithTimeout } from "../system/mod.ts";
import { lockBundle, ownBundle } from "./own_bundle.ts";
import type { Program } from "./program.ts";
import { scanSources, sourceVersion, versionFile } from "./sources.ts";
import { componentKinds, components, entryModuleName } from "../model/mod.ts";

/** Writes one part of a bundle into its directory. Resolves to false if the bundler fails. */
type Part = (program: Program, into: string) => Promise<boolean>;

const parts: readonly Part[] = [
  bundleComponents,
  // Prebundle DNS, which nearly every cluster runs. Otherwise each kubelet would bundle it after every `up`.
  (program, into) => runBundler(program, [`--output=${into}/dns.bundle.js`], [entryFile("dns")]),
];
const cache = ".cache";
/** The minimum age at which an unlocked bundle is deleted. It gives a new bundle's supervisor time to lock it. */
const minAgeMs = 600_000;
/** How long a source fingerprint is cached, so that components starting together share one scan. */
const freshMs = 5_000;

/**
 * Bundles the CLI, the supervisor and the components in one run of the bundler. An entry file that `all_in_one.ts`
 * imports ends up in a shared chunk, where `import.meta.main` is false. So each component gets a generated main module,
 * which runs the export that is named after its kind.
 */
async function bundleComponents(program: Program, into: string): Promise<boolean> {
  const mains = componentKinds.filter((kind) => !components[kind].isUnbundled).map((kind) => {
    const exported = kind.replace(/-(.)/g, (_, letter: string) => letter.toUpperCase());
    const name = entryModuleName(kind);
    const imports = `import { ${exported} } from "../../${entryFile(name)}";
      import { runEntry } from "../../${entryFile("_entry")}";`;
    return { name, text: `${imports} await runEntry(${exported});` };
  });
  // The bundler mirrors the directories of its inputs, so all of them must lie in one.
  mains.push(
    ...["supervisor", "up", "volume_server"].map((name) => ({
      name,
      text: `export * from "../../${entryFile(name)}";`,
    })),
  );
  for (const { name, text } of mains) await Deno.writeTextFile(`${into}/${name}.ts`, text);
  return await bundleFiles(program, mains.map(({ name }) => `${cache}/${basename(into)}/${name}.ts`), into);
}

function entryFile(name: string): string {
  return `cluster/entry/${name}.ts`;
}

/**
 * Builds the bundle for the current sources unless it exists. Returns whether a bundle is available.
 * @param report receives a line for each part that has been built
 */
export function makeBundle(program: Program, report: (line: string) => void = () => {}): Promise<boolean> {
  let built = 0;
  const reporting = parts.map((make): Part => async (program, into) => {
    const isBuilt = await make(program, into);
    if (isBuilt) report(`Bundled the components: part ${++built} of ${parts.length}`);
    return isBuilt;
  });
  return makeNamed(program, "", [...reporting, writeVersion]);
}

async function writeVersion(program: Program, into: string): Promise<boolean> {
  await Deno.writeTextFile(`${into}/${versionFile}`, sourceVersion(program));
  return true;
}

/** Returns the bundled form of `cluster/entry/NAME.ts`, or null if the current sources have no bundle. */
export function findBundledEntry(program: Program, name: string): string | null {
  const bundle = bundleOf(program);
  return bundle !== null && exists(`${bundle}/${name}.js`) ? `${bundle}/${name}.js` : null;
}

export const envtestEntries: readonly string[] = ["envtest", "envtest_etcd"];

/** Locks the bundle of {@linkcode envtestEntries} until disposal. Returns null if the sources must be run instead. */
export async function lockEnvtestBundle(program: Program): Promise<Disposable & { directory: string } | null> {
  if (isCompiled()) return { directory: program.file(packagedEnvtestBundle), [Symbol.dispose]() {} };
  const isBuilt = await makeNamed(program, "-envtest", [
    (program, into) => bundleEntries(program, envtestEntries, into),
  ]);
  const directory = isBuilt ? bundleOf(program, "-envtest") : null;
  if (directory === null || !exists(directory)) return null;
  const handle = lockBundle(directory);
  return { directory, [Symbol.dispose]: () => handle.close() };
}

async function makeNamed(program: Program, suffix: string, wanted: readonly Part[]): Promise<boolean> {
  const target = bundleOf(program, suffix);
  if (target === null) return false;
  if (exists(target)) return true;
  // Skip bundling under sudo, because root-owned files would block the checkout's owner.
  if (Deno.statSync(program.file("")).uid !== Deno.uid()) return false;
  const tempDirectory = program.file(`${cache}/${crypto.randomUUID()}.entry`);
  try {
    await Deno.mkdir(tempDirectory, { recursive: true });
    removeUnused(program.file(cache));
    const buildResults = await Promise.all(wanted.map((make) => make(program, tempDirectory)));
    if (buildResults.every(Boolean) && bundleOf(program, suffix) === target) await Deno.rename(tempDirectory, target);
  } catch {
    // The checkout is read-only, or a concurrent `up` finished first.
  }
  await Deno.remove(tempDirectory, { recursive: true }).catch(() => {});
  return exists(target);
}

/** Bundles `cluster/entry/NAME.ts` for each name into an existing directory. Returns whether it succeeded. */
export function bundleEntries(program: Program, entries: readonly string[], into: string): Promise<boolean> {
  return bundleFiles(program, entries.map(entryFile), into);
}

async function bundleFiles(program: Program, files: readonly string[], into: string): Promise<boolean> {
  return await runBundler(program, ["--code-splitting", `--outdir=${into}`], files);
}

async function runBundler(program: Program, flags: readonly string[], files: readonly string[]): Promise<boolean> {
  const args = ["bundle", "--quiet", ...flags, ...files];
  return (await runWithTimeout("the bundler", downloadTimeoutMs, program.deno, {
    args,
    cwd: program.file(""),
    stdin: "null",
  }))
    .success;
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
    if (performance.now() - this.#scannedAt > freshMs) {
      this.#bundle = bundleOf(this.#program);
      this.#scannedAt = performance.now();
    }
    const bundle = this.#bundle;
    if (bundle === null || !exists(`${bundle}/${name}.js`)) return this.#program.file(entryFile(name));
    this.#lockedBundles.getOrInsertComputed(bundle, lockBundle);
    return `${bundle}/${name}.js`;
  }

  [Symbol.dispose](): void {
    for (const directory of this.#lockedBundles.values()) directory.close();
  }
}

/** Returns the bundle directory for the current sources, which may not exist yet, or null if bundling is off. */
function bundleOf(program: Program, suffix = ""): string | null {
  // Profiling needs the sources, because profiles identify functions by file.
  if (isCompiled() || Deno.env.has("SAUROPOD_PROFILE") || Deno.env.get("SAUROPOD_BUNDLE") === "0") return null;
  // Skip the scan in a process just started from a bundle, because its parent has just done it.
  if (suffix === "" && ownBundle !== null && performance.now() < freshMs) return ownBundle;
  const lines = [Deno.version.deno];
  try {
    for (const [path, { size, mtime }] of scanSources(program)) lines.push(`${path} ${size} ${mtime?.getTime()}`);
  } catch {
    return null; // The sources changed during the scan.
  }
  return program.file(`${cache}/${crc32c(utf8(lines.sort().join("\n"))).toString(16)}${suffix}.entry`);
}

function removeUnused(parent: string): void {
  for (const { name } of Deno.readDirSync(parent)) {
    if (!name.endsWith(".entry")) continue;
    using directory = Deno.openSync(`${parent}/${name}`);
    const ageMs = Date.now() - (directory.statSync().mtime?.getTime() ?? 0);
    if (ageMs > minAgeMs && directory.tryLockSync(true)) Deno.removeSync(`${parent}/${name}`, { recursive: true });
  }
}
