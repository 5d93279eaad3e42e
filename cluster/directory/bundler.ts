/** Runs `deno bundle` and the minifier. A checkout's cache (`bundle.ts`) and the npm package's build share this. */
import { relative } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { fromUtf8 } from "../../base/bytes.ts";
import { downloadTimeoutMs, runWithTimeout } from "../system/mod.ts";
import { componentKinds, components, entryModuleName } from "../model/mod.ts";
import type { Program } from "./program.ts";

/** Deno's arguments that run esbuild, which has the options that `deno bundle` lacks. */
export const esbuildArgs: readonly string[] = ["run", "--allow-all", "--quiet", "--no-config", "npm:esbuild@0.28.2"];

/**
 * Only whitespace and comments are removed, because the other kinds of minification rename or inline the functions that
 * a stack trace names. With short lines, the code at a trace's position can still be looked up.
 */
const minifyFlags = ["--minify-whitespace", "--line-limit=500", "--legal-comments=none", "--charset=ascii"];

export function entryFile(name: string): string {
  return `cluster/entry/${name}.ts`;
}

/**
 * Bundles the CLI, the supervisor and the components in one run of the bundler. An entry file that `all_in_one.ts`
 * imports ends up in a shared chunk, where `import.meta.main` is false. So each component gets a generated main module,
 * which runs the export that is named after its kind.
 * @param into an existing directory in the checkout
 * @throws an error with the bundler's message
 */
export async function bundleComponents(program: Program, into: string): Promise<void> {
  const specifierOf = (name: string) => JSON.stringify(relative(into, program.file(entryFile(name))));
  const mains = componentKinds.filter((kind) => !components[kind].isUnbundled).map((kind) => {
    const exported = kind.replace(/-(.)/g, (_, letter: string) => letter.toUpperCase());
    const name = entryModuleName(kind);
    const imports = `import { ${exported} } from ${specifierOf(name)};
      import { runEntry } from ${specifierOf("_entry")};`;
    return { file: `${into}/${name}.ts`, text: `${imports} await runEntry(${exported});` };
  });
  // The bundler mirrors the directories of its inputs, so all of them must lie in one.
  for (const name of ["supervisor", "shared", "up", "volume_server"]) {
    mains.push({ file: `${into}/${name}.ts`, text: `export * from ${specifierOf(name)};` });
  }
  for (const { file, text } of mains) await Deno.writeTextFile(file, text);
  await bundleFiles(program, mains.map(({ file }) => relative(program.file(""), file)), into);
  for (const { file } of mains) await Deno.remove(file);
}

/** Bundles `cluster/entry/NAME.ts` for each name into an existing directory. @throws as {@linkcode bundleComponents} */
export function bundleEntries(program: Program, entries: readonly string[], into: string): Promise<void> {
  return bundleFiles(program, entries.map(entryFile), into);
}

/** Bundles an add-on's program into the single file `NAME.bundle.js`. @throws as {@linkcode bundleComponents} */
export function bundleAddOn(program: Program, name: string, into: string): Promise<void> {
  return runBundler(program, [`--output=${into}/${name}.bundle.js`, entryFile(name)]);
}

function bundleFiles(program: Program, files: readonly string[], into: string): Promise<void> {
  return runBundler(program, ["--code-splitting", `--outdir=${into}`, ...files]);
}

function runBundler(program: Program, args: readonly string[]): Promise<void> {
  return runDeno("the bundler", program, ["bundle", "--quiet", ...args], program.file(""));
}

/**
 * Minifies the files of a directory in place. A process keeps the text of its modules in memory, and V8 takes two bytes
 * for every character of a module that has a single one outside ASCII.
 * @param suffix selects the files
 * @throws an error with esbuild's message
 */
export async function minify(program: Program, directory: string, suffix = ".js"): Promise<void> {
  const names = [...Deno.readDirSync(directory)].map(({ name }) => name).filter((name) => name.endsWith(suffix));
  const inPlace = ["--log-level=error", "--outdir=.", "--allow-overwrite"];
  await runDeno("the minifier", program, [...esbuildArgs, ...minifyFlags, ...inPlace, ...names], directory);
  for (const name of names) {
    const text = await Deno.readTextFile(`${directory}/${name}`);
    // esbuild escapes neither regular expressions nor `String.raw`, which is used only to build those.
    const escaped = text.replace(/[\x80-\uffff]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`);
    if (escaped !== text) await Deno.writeTextFile(`${directory}/${name}`, escaped);
  }
}

async function runDeno(what: string, { deno }: Program, args: string[], cwd: string): Promise<void> {
  const { success, code, stderr } = await runWithTimeout(what, downloadTimeoutMs, deno, { args, cwd, stdin: "null" });
  if (success) return;
  throw new Error(`${what} exited with ${code}\n${stripVTControlCharacters(fromUtf8(stderr))}`.trim());
}
