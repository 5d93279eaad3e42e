import { isCompiled, packagedBundle, programFile } from "../../platform/program/mod.ts";
import { dataDirectory } from "./home.ts";
import { clusterPaths } from "./paths.ts";
import { type Command, exists, readTextIfPresent } from "../system/mod.ts";
import { bundleDirectoryOf } from "./own_bundle.ts";

/** The program that a cluster's processes run: a Deno executable, and this product's files. */
export interface Program {
  readonly deno: string;
  /** Maps a repository-relative file name to its absolute path. */
  file(name: string): string;
}

/** Returns the command that runs an entry file. @param flags extra Deno flags */
export function denoRunCommand(
  { deno, file }: Program,
  flags: readonly string[],
  entry: string,
  ...args: string[]
): Command {
  const common = ["--allow-all", "--no-prompt", "--no-check", "--quiet", `--config=${file("deno.json")}`];
  // Only bundles load modules lazily. Sources are preloaded, because they may be edited while the process runs.
  const isBundled = bundleDirectoryOf(entry) !== null || entry.startsWith(`${file(packagedBundle)}/`);
  if (isBundled) common.push("--unstable-lazy-dynamic-imports");
  return { program: deno, args: ["run", ...common, ...flags, entry, ...args] };
}

/** The running program at its current location. Use it only for subprocesses that exit before their parent. */
export const ownProgram: Program = { deno: Deno.execPath(), file: (name) => programFile(name) };

/**
 * Returns a program that stays available while the cluster runs. A checkout is used in place. npm may clear its cache
 * at any time, so the package and Deno are copied into the cluster's directory until {@linkcode removeProgram} deletes
 * them.
 */
export async function installProgram(name: string): Promise<Program> {
  if (!isCompiled()) return ownProgram;
  const build = await readTextIfPresent(ownProgram.file(buildIdFile));
  const directory = `${dataDirectory(name)}/${clusterPaths.program}/${build?.trim() ?? "unknown"}`;
  const deno = `${directory}/${Deno.build.os === "windows" ? "deno.exe" : "deno"}`;
  if (!exists(directory)) {
    const tempDirectory = `${directory}.${crypto.randomUUID().slice(0, 8)}`;
    await copyDirectory(programFile(""), tempDirectory);
    await linkOrCopy(Deno.execPath(), `${tempDirectory}/${deno.slice(directory.length + 1)}`);
    await Deno.rename(tempDirectory, directory);
  }
  return { deno, file: (file) => `${directory}/${file.replace(/\.ts$/, ".js")}` };
}

/** The file that identifies the package's build. `tools/package/` writes it. */
export const buildIdFile = "build.txt";

/** Deletes the cluster's copy of the program. All of its processes must have exited. */
export async function removeProgram(name: string): Promise<void> {
  await Deno.remove(`${dataDirectory(name)}/${clusterPaths.program}`, { recursive: true }).catch((error) => {
    if (!(error instanceof Deno.errors.NotFound)) throw error;
  });
}

/** Copies a directory without preserving modes, because an installed package's files may be read-only. */
export async function copyDirectory(from: string, to: string): Promise<void> {
  await Deno.mkdir(to, { recursive: true, mode: 0o755 });
  // The package has thousands of small files, and an asynchronous call costs more than copying one.
  for (const { name, isDirectory } of Deno.readDirSync(from)) {
    if (isDirectory) await copyDirectory(`${from}/${name}`, `${to}/${name}`);
    else Deno.writeFileSync(`${to}/${name}`, Deno.readFileSync(`${from}/${name}`));
  }
}

/** Hard-links a file, or copies it if it is on another filesystem or owned by another user. */
export async function linkOrCopy(from: string, to: string): Promise<void> {
  await Deno.link(from, to).catch(() => Deno.copyFile(from, to));
}
