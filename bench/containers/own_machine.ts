import { CliError, exitCode } from "../../cluster/system/errors.ts";

/** Pods get IP addresses and containerd leaks mounts and processes, so the benchmark has namespaces of its own. */

const reexecVariable = "SAUROPOD_BENCH_MACHINE";
const flags = ["--net", "--mount", "--pid", "--fork", "--mount-proc", "--kill-child"];
/** The shell does not `exec`, because as PID 1 it must reap orphaned processes. */
const prepare = 'ip link set lo up && mount -t tmpfs tmpfs /run && "$@"; exit $?';

/** Re-runs this program in new namespaces and returns its exit code. Returns null when already inside them. */
export async function reexecInNewNamespaces(args: readonly string[]): Promise<number | null> {
  if (Deno.env.get(reexecVariable) === "own") return null;
  if (Deno.build.os !== "linux" || Deno.uid() !== 0) {
    throw new CliError(exitCode.usage, "Containers on a network of their own need Linux, and root: use sudo");
  }
  const program = [Deno.execPath(), "run", "--allow-all", "--quiet", "--no-check", "--unstable-net"];
  const main = new URL("../main.ts", import.meta.url).pathname;
  const child = new Deno.Command("unshare", {
    args: [...flags, "sh", "-c", prepare, "sh", ...program, main, ...args],
    env: { [reexecVariable]: "own" },
    stdin: "null",
  }).spawn();
  return (await child.status).code;
}
