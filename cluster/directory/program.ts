import { isCompiled, programFile } from "../../platform/program/mod.ts";
import { dataDirectory, layout } from "./home.ts";
import { type Command, exists, readTextIfPresent } from "../system/mod.ts";
import { bundleDirectoryOf } from "./own_bundle.ts";

/** The program that a cluster's processes run: a Deno executable, and this product's files. */
export interface Program {
  readonly deno: string;
  /** The path of a file named as in the repository. */
  file(name: string): string;
}

/** The command that runs an entry file. @param flags for Deno, beside those that every process of a cluster has */
export function denoRun({ deno, file }: Program, flags: readonly string[], entry: string, ...args: string[]): Command {
  const common = ["--allow-all", "--no-prompt", "--no-check", "--quiet", `--config=${file("deno.json")}`];
  // Without it Deno reads and keeps every module that might be imported. Not for sources, which may be edited meanwhile.
  if (bundleDirectoryOf(entry) !== null) common.push("--unstable-lazy-dynamic-imports");
  return { program: deno, args: ["run", ...common, ...flags, entry, ...args] };
}

/** This program where it lies: for what ends before its caller does. */
export const ownProgram: Program = { deno: Deno.execPath(), file: (name) => programFile(name) };

/**
 * This program as the processes of a cluster may use it for as long as they run. A checkout is its owner's to keep. An npm
 * package lies in a cache that npm empties or fills anew when it likes, and Deno with it: a cluster has a copy beside its
 * data, which goes when its processes have ended ({@linkcode removeProgram}).
 */
export async function keepProgram(name: string): Promise<Program> {
  if (!isCompiled()) return ownProgram;
  const build = await readTextIfPresent(ownProgram.file(buildFile));
  const directory = `${dataDirectory(name)}/${layout.program}/${build?.trim() ?? "unknown"}`;
  const deno = `${directory}/${Deno.build.os === "windows" ? "deno.exe" : "deno"}`;
  if (!exists(directory)) {
    const unfinished = `${directory}.${crypto.randomUUID().slice(0, 8)}`;
    await copyDirectory(programFile(""), unfinished);
    await linkOrCopy(Deno.execPath(), `${unfinished}/${deno.slice(directory.length + 1)}`);
    await Deno.rename(unfinished, directory);
  }
  return { deno, file: (file) => `${directory}/${file.replace(/\.ts$/, ".js")}` };
}

/** Says which build of the package this is; written when it is packed (`tools/package/`). */
export const buildFile = "build.txt";

/** Nothing of the cluster runs any more. */
export async function removeProgram(name: string): Promise<void> {
  await Deno.remove(`${dataDirectory(name)}/${layout.program}`, { recursive: true }).catch((error) => {
    if (!(error instanceof Deno.errors.NotFound)) throw error;
  });
}

/** Written anew and not by their modes: those of an installed package may be read-only. */
export async function copyDirectory(from: string, to: string): Promise<void> {
  await Deno.mkdir(to, { recursive: true, mode: 0o755 });
  for await (const { name, isDirectory } of Deno.readDir(from)) {
    if (isDirectory) await copyDirectory(`${from}/${name}`, `${to}/${name}`);
    else await Deno.writeFile(`${to}/${name}`, await Deno.readFile(`${from}/${name}`));
  }
}

/** Another file system, and a file that is somebody else's, cannot be linked to. */
export async function linkOrCopy(from: string, to: string): Promise<void> {
  await Deno.link(from, to).catch(() => Deno.copyFile(from, to));
}
