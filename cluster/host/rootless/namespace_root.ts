import { type Command, failedError, onSignals, parentPidVariable, signalProcess } from "../../system/mod.ts";
import { findNamespaceObstacle } from "../runtime/mod.ts";
import { denoRunCommand, ownProgram } from "../../directory/mod.ts";
import { cliEngineFlags } from "../../model/mod.ts";
import { findIdMappings } from "./ids.ts";
import { inUserNamespace } from "./namespaces.ts";

/** Rootless containers' files may belong to subordinate IDs, so reading or removing them needs a user namespace. */

type Output = "inherit" | "null";

/**
 * Runs a command as root of a user namespace, with this process's input and output.
 * @return its exit code, or null if no namespace is needed or no subordinate IDs are available
 */
export async function runInUserNamespace(command: Command, stdout: Output = "inherit"): Promise<number | null> {
  if (Deno.build.os !== "linux" || Deno.uid() === 0) return null;
  const { ids } = await findIdMappings();
  if (ids === null) return null;
  const { program, args } = inUserNamespace(command, ids, { mounts: true });
  // The terminal signals both processes, and the child decides how to handle it.
  using _interrupts = onSignals(() => {}, ["SIGINT"]);
  const env = { [parentPidVariable]: String(Deno.pid) };
  const child = new Deno.Command(program, { args: [...args], env, stdin: "inherit", stdout }).spawn();
  // `kill` and `timeout` may signal only this process.
  using _terminations = onSignals(() => void signalProcess(child.pid, "SIGTERM"), ["SIGTERM"]);
  return (await child.status).code;
}

/** Verbs of `image` and `container` that unpack or mount layers. The others work without namespaces, too. */
const verbsInNamespaces = ["build", "load", "pull", "diff", "commit"];

/** Runs this command line again in a user namespace. @throws CliError if the verb needs one and it is denied */
export async function reexecInUserNamespace(args: readonly string[], stdout?: Output): Promise<number | null> {
  const problem = Deno.build.os !== "linux" || Deno.uid() === 0 ? null : await findNamespaceObstacle();
  if (problem !== null) {
    if (!verbsInNamespaces.includes(args[1] ?? "")) return null;
    throw failedError(`${args[0]} ${args[1]} needs a user namespace`, { hint: problem });
  }
  const flags = ["--unstable-net", ...cliEngineFlags];
  const command = denoRunCommand(ownProgram, flags, ownProgram.file("cluster/main.ts"), ...args);
  return await runInUserNamespace(command, stdout);
}

/** Removes a path recursively from inside a user namespace. Returns false if that is not possible. */
export async function removeInUserNamespace(path: string): Promise<boolean> {
  return await runInUserNamespace({ program: "rm", args: ["-rf", "--", path] }) === 0;
}
