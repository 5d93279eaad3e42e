#!/usr/bin/env node
import { spawn } from "node:child_process";
import { delimiter, dirname, join } from "node:path";
import process from "node:process";
import { fileURLToPath } from "node:url";
import { cliEngineFlags } from "../model/mod.ts";
import { existsSync, readFileSync, realpathSync } from "node:fs";
import { findDeno } from "./find_deno.ts";
import { forwardInterrupts } from "./interrupts.ts";

/** The npm package's `sauropod` executable, which runs the CLI on the Deno that npm installed. */

function denoOrExit(): string {
  try {
    return findDeno();
  } catch (error) {
    console.error(` ✖ ${error instanceof Error ? error.message : error}`);
    process.exit(1);
  }
}

const file = (name: string) => fileURLToPath(new URL(`../../${name}`, import.meta.url));
const flags = ["run", "--allow-all", "--no-prompt", "--quiet", "--no-check", `--config=${file("deno.json")}`];
const child = spawn(denoOrExit(), [...flags, ...cliEngineFlags, file("cluster/main.js"), ...process.argv.slice(2)], {
  stdio: stdioFor(process.argv.slice(2)),
  env: {
    DENO_NO_UPDATE_CHECK: "1",
    ...process.env,
    SAUROPOD_LAUNCHER_PID: String(process.pid),
    SAUROPOD_COMMAND: invocationCommand(dirname(file("deno.json")), process.env),
  },
});
// The child gets every signal, and picks the exit code.
const stopForwarding = forwardInterrupts(child);
for (const signal of ["SIGTERM", "SIGHUP"] as const) process.on(signal, () => void child.kill(signal));
child.on("error", (error) => {
  console.error(` ✖ Cannot run Deno: ${error.message}`);
  process.exit(1);
});
child.on("exit", (code, signal) => {
  // The child dies of such a signal until it has loaded its handlers, which exit with this code.
  const isInterrupted = signal === "SIGINT" || signal === "SIGTERM";
  if (signal !== null) console.error(isInterrupted ? " ✖ Interrupted" : ` ✖ Deno was ended by ${signal}`);
  void stopForwarding().then(() => process.exit(code ?? (isInterrupted ? 130 : 1)));
});

/**
 * Passes on the standard streams, and the descriptors that arguments name, as `-f <(...)` does. Node closes inherited
 * descriptors with low numbers, such as zsh's, when it starts a child, and Deno then opens its own in their place.
 */
function stdioFor(args: readonly string[]): ("ignore" | number)[] {
  const named = args.map((each) => Number(/\/(?:dev|proc\/self)\/fd\/(\d+)$/.exec(each)?.[1] ?? 0));
  const passed = [0, 1, 2, ...named.filter((fd) => existsSync(`/dev/fd/${fd}`))];
  return Array.from({ length: Math.max(...passed) + 1 }, (_, fd) => passed.includes(fd) ? fd : "ignore");
}

/**
 * Returns the command that the user would type to run this again: `sauropod` if it is on the PATH, or else `npx` with
 * its original package argument, which may be a file or a repository.
 * @param directory this package's directory
 */
function invocationCommand(directory: string, env: Readonly<Record<string, string | undefined>>): string {
  if (env["SAUROPOD_COMMAND"]) return env["SAUROPOD_COMMAND"];
  const [project, inside] = directory.split(/[\\/]node_modules[\\/]/);
  const asked = project === undefined || inside === undefined ? undefined : npxPackageArgument(project);
  if (asked !== undefined) return `npx ${/[\s"'$&|;<>()*?#]/.test(asked) ? `'${asked}'` : asked}`;
  // The name on npm's registry is not ours, and without this flag npx would install it outside the project.
  return isOnPath(directory, env["PATH"] ?? "") ? "sauropod" : "npx --no-install sauropod";
}

function npxPackageArgument(project: string): string | undefined {
  try {
    const value: unknown = JSON.parse(readFileSync(join(project, "package.json"), "utf8"))._npx?.packages?.[0];
    return typeof value === "string" ? value : undefined;
  } catch {
    return undefined;
  }
}

function isOnPath(directory: string, path: string): boolean {
  return path.split(delimiter).some((each) => {
    // Directories that npm adds to the PATH of its scripts are not on the user's PATH.
    if (each === "" || each.includes("node_modules")) return false;
    try {
      return realpathSync(join(each, "sauropod")).startsWith(directory);
    } catch {
      return false;
    }
  });
}
