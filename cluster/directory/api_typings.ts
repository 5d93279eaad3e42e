/**
 * The typings of `@kubernetes/client-node`, whose comments `kubectl explain` shows. The package is not in deno.json,
 * because `deno task` would download it and its dependencies before a first `up`. Its own lock file lists it alone.
 */
import { fileURLToPath } from "node:url";
import { isCompiled } from "../../platform/program/mod.ts";
import { downloadTimeoutMs, exists, failedError, runWithTimeout, tryRead } from "../system/mod.ts";
import { ownProgram } from "./program.ts";

const name = "@kubernetes/client-node";
const version = "2.0.1";

/** The directory of Sauropod's npm package that has a copy of the typings. */
export const packagedTypings = "explained";

function typingsDirectory(): string {
  if (isCompiled()) return ownProgram.file(packagedTypings);
  // Deno resolves only the packages of deno.json, and caches each at REGISTRY/NAME/VERSION.
  return fileURLToPath(new URL(`../../${name}/${version}/dist/gen/models`, import.meta.resolve("yaml/package.json")));
}

/** Returns undefined if the package lacks the class, or has not been downloaded. */
export function readApiTyping(className: string): string | undefined {
  return tryRead(`${typingsDirectory()}/${className}.d.ts`) ?? undefined;
}

function downloadArgs(): string[] {
  const lock = `--lock=${ownProgram.file("cluster/directory/api_typings.lock")}`;
  return ["cache", "--quiet", "--no-config", "--frozen", lock, `npm:${name}@${version}`];
}

const quietly = { cwd: "/", stdin: "null", stdout: "null" } as const;

/** `deno cache` has no timeout, and the command that starts it may have exited, so this script keeps the deadline. */
const downloadScript = `const [ms, ...args] = Deno.args;
await new Deno.Command(Deno.execPath(), { args, signal: AbortSignal.timeout(Number(ms)) }).spawn().status;`;

/** Starts `deno ARGS` in a process that may outlive this one, but not its deadline. */
export function runDenoInBackground(args: readonly string[], timeoutMs: number): Deno.ChildProcess {
  const wrapped = ["eval", "--no-config", downloadScript, "--", String(timeoutMs), ...args];
  return new Deno.Command(ownProgram.deno, { args: wrapped, ...quietly, stderr: "null", detached: true }).spawn();
}

/** Downloads missing typings in the background. If that fails, the next call tries again. */
export function fetchApiTypingsInBackground(): void {
  if (!exists(typingsDirectory())) runDenoInBackground(downloadArgs(), downloadTimeoutMs).unref();
}

/** Downloads the typings if they are missing, and returns their directory. @throws CliError */
export async function fetchApiTypings(): Promise<string> {
  const directory = typingsDirectory();
  if (!exists(directory)) {
    const options = { args: downloadArgs(), ...quietly, stderr: "inherit" } as const;
    await runWithTimeout(`the download of ${name}`, downloadTimeoutMs, ownProgram.deno, options);
  }
  if (!exists(directory)) throw failedError(`Cannot download ${name} ${version} to ${directory}`);
  return directory;
}
