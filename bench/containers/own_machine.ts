import { CliError, exitCode } from "../../cluster/system/errors.ts";

/**
 * Pods have addresses, and containerd leaves mounts and processes: the benchmark runs in namespaces of its own, so that
 * nothing it makes reaches anybody, and all of it ends with it.
 */

const variable = "SAUROPOD_BENCH_MACHINE";
const flags = ["--net", "--mount", "--pid", "--fork", "--mount-proc", "--kill-child"];
/** The shell stays: it is the first process there, and waits for those that nobody else does. */
const prepare = 'ip link set lo up && mount -t tmpfs tmpfs /run && "$@"; exit $?';

/** Runs this program again in such namespaces. @return its exit code; null: this is that one */
export async function onOwnMachine(args: readonly string[]): Promise<number | null> {
  if (Deno.env.get(variable) === "own") return null;
  if (Deno.build.os !== "linux" || Deno.uid() !== 0) {
    throw new CliError(exitCode.usage, "Containers on a network of their own need Linux, and root: use sudo");
  }
  const program = [Deno.execPath(), "run", "--allow-all", "--quiet", "--no-check", "--unstable-net"];
  const main = new URL("../main.ts", import.meta.url).pathname;
  const child = new Deno.Command("unshare", {
    args: [...flags, "sh", "-c", prepare, "sh", ...program, main, ...args],
    env: { [variable]: "own" },
    stdin: "null",
  }).spawn();
  return (await child.status).code;
}
