/**
 * A checkout's components, bundled: a process that loads hundreds of modules one by one takes twice as long to start and keeps
 * their sources in memory (docs/adr/0053). A bundle is named after the state of the sources, so an outdated one is never run;
 * where there is none, the sources are.
 */
import { crc32c } from "../../base/crc32c.ts";
import { utf8 } from "../../base/bytes.ts";
import { isCompiled, packagedEnvtestBundle } from "../../platform/program/mod.ts";
import { downloadMs, exists, outputWithin } from "../system/mod.ts";
import { holdBundle, ownBundle } from "./own_bundle.ts";
import type { Program } from "./program.ts";
import { type ComponentDefinition, componentKinds, components, entryOf } from "../model/mod.ts";

/** Writes a part of a bundle into its directory. False: the bundler failed. */
type Part = (program: Program, into: string) => Promise<boolean>;

const parts: readonly Part[] = [
  (program, into) => bundle(program, ["supervisor", ...bundledEntries(({ per }) => per !== "host")], into),
  // A host is bundled separately: it imports the other entries, which would become chunks that start nothing.
  (program, into) => bundle(program, ["up", ...bundledEntries(({ per }) => per === "host")], into),
  // Nearly every cluster runs DNS, and its kubelets would each bundle it after every `up`.
  (program, into) => runBundler(program, [`--output=${into}/dns.bundle.js`], ["dns"]),
];
/** The bundler cannot read `import source`: these are laid beside what it makes. */
const copied = ["score_module.js", "score.wasm"];
const packages =
  "addons api apiserver asm base cli client cluster containers controllers federation kubelet platform proxy scheduler store";
const cache = ".cache";
/** A bundle that no process holds goes when another is made, but not before its own supervisor had time to start. */
const keptMs = 600_000;
/** Components that start together share one look at the sources. */
const freshMs = 5_000;

function bundledEntries(test: (definition: ComponentDefinition) => boolean): string[] {
  return componentKinds.filter((kind) => !components[kind].isUnbundled && test(components[kind])).map(entryOf);
}

/** Makes the bundle of today's sources unless it is there. False: there is none, for whatever reason. */
export function makeBundle(program: Program): Promise<boolean> {
  return makeNamedBundle(program, "", parts);
}

/** The file that `cluster/entry/NAME.ts` is in the bundle of today's sources; null where there is no such bundle. */
export function findBundled(program: Program, name: string): string | null {
  const bundle = bundleOf(program);
  return bundle !== null && exists(`${bundle}/${name}.js`) ? `${bundle}/${name}.js` : null;
}

export const envtestEntries: readonly string[] = ["envtest", "envtest_etcd"];

/** The directory with the bundle of {@linkcode envtestEntries}, which stays until this is disposed of. Null: the sources have to be run. */
export async function holdEnvtestBundle(program: Program): Promise<Disposable & { directory: string } | null> {
  if (isCompiled()) return { directory: program.file(packagedEnvtestBundle), [Symbol.dispose]() {} };
  const isMade = await makeNamedBundle(program, "-envtest", [(program, into) => bundle(program, envtestEntries, into)]);
  const directory = isMade ? bundleOf(program, "-envtest") : null;
  if (directory === null || !exists(directory)) return null;
  const handle = holdBundle(directory);
  return { directory, [Symbol.dispose]: () => handle.close() };
}

async function makeNamedBundle(program: Program, suffix: string, wanted: readonly Part[]): Promise<boolean> {
  const target = bundleOf(program, suffix);
  if (target === null) return false;
  if (exists(target)) return true;
  // Under sudo: root's files would be in the way of the checkout's owner.
  if (Deno.statSync(program.file("")).uid !== Deno.uid()) return false;
  const unfinished = program.file(`${cache}/${crypto.randomUUID()}.entry`);
  try {
    await Deno.mkdir(unfinished, { recursive: true });
    removeUnused(program.file(cache));
    const made = await Promise.all(wanted.map((make) => make(program, unfinished)));
    if (made.every(Boolean) && bundleOf(program, suffix) === target) await Deno.rename(unfinished, target);
  } catch {
    // A checkout that cannot be written to, or another `up` was faster.
  }
  await Deno.remove(unfinished, { recursive: true }).catch(() => {});
  return exists(target);
}

/** Bundles `cluster/entry/NAME.ts` for each name into an existing directory. False: the bundler failed. */
export async function bundle(program: Program, entries: readonly string[], into: string): Promise<boolean> {
  for (const name of copied) await Deno.copyFile(program.file(`asm/${name}`), `${into}/${name}`);
  return await runBundler(program, ["--code-splitting", `--external=./${copied[0]}`, `--outdir=${into}`], entries);
}

async function runBundler(program: Program, flags: readonly string[], entries: readonly string[]): Promise<boolean> {
  const args = ["bundle", "--quiet", ...flags, ...entries.map((name) => `cluster/entry/${name}.ts`)];
  return (await outputWithin("the bundler", downloadMs, program.deno, { args, cwd: program.file(""), stdin: "null" }))
    .success;
}

/** Says which file starts `cluster/entry/NAME.ts`. Bundles that it has named are not removed until it is disposed of. */
export class EntryFiles implements Disposable {
  readonly #program: Program;
  readonly #held = new Map<string, Deno.FsFile>();
  #bundle: string | null = null;
  #lookedAt = -Infinity;

  constructor(program: Program) {
    this.#program = program;
  }

  of(name: string): string {
    if (performance.now() - this.#lookedAt > freshMs) {
      this.#bundle = bundleOf(this.#program);
      this.#lookedAt = performance.now();
    }
    const bundle = this.#bundle;
    if (bundle === null || !exists(`${bundle}/${name}.js`)) return this.#program.file(`cluster/entry/${name}.ts`);
    this.#held.getOrInsertComputed(bundle, holdBundle);
    return `${bundle}/${name}.js`;
  }

  [Symbol.dispose](): void {
    for (const directory of this.#held.values()) directory.close();
  }
}

/** Where the bundle of today's sources is or would be; null where none is wanted. */
function bundleOf(program: Program, suffix = ""): string | null {
  // Profiles name functions by their files.
  if (isCompiled() || Deno.env.has("SAUROPOD_PROFILE") || Deno.env.get("SAUROPOD_BUNDLE") === "0") return null;
  // A young process that runs from a bundle was started by one that had just looked.
  if (suffix === "" && ownBundle !== null && performance.now() < freshMs) return ownBundle;
  const root = program.file("");
  const lines = [Deno.version.deno];
  function note(path: string): void {
    const { isDirectory, size, mtime } = Deno.statSync(root + path);
    if (!isDirectory) return void lines.push(`${path} ${size} ${mtime?.getTime()}`);
    for (const { name } of Deno.readDirSync(root + path)) {
      if (!/^\.|_test\.ts$|^(tests|testdata|node_modules)$/.test(name)) note(`${path}/${name}`);
    }
  }
  try {
    for (const path of ["deno.json", "deno.lock", ...packages.split(" ")]) note(path);
  } catch {
    return null; // Files come and go just now.
  }
  return `${root}${cache}/${crc32c(utf8(lines.sort().join("\n"))).toString(16)}${suffix}.entry`;
}

function removeUnused(parent: string): void {
  for (const { name } of Deno.readDirSync(parent)) {
    if (!name.endsWith(".entry")) continue;
    using directory = Deno.openSync(`${parent}/${name}`);
    const ageMs = Date.now() - (directory.statSync().mtime?.getTime() ?? 0);
    if (ageMs > keptMs && directory.tryLockSync(true)) Deno.removeSync(`${parent}/${name}`, { recursive: true });
  }
}
