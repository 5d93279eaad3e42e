/** Runs a verb of the CLI in a child process, so that the TypeScript API works on Node as well as on Deno. */
import { spawn } from "node:child_process";
import process from "node:process";
import { findDeno } from "../../cluster/npm/find_deno.ts";
import { programFile } from "../../platform/program/mod.ts";

/** Resolves with the JSON that the verb prints, whatever its exit code. It rejects with its errors if there is none. */
export async function reportOfVerb<Report>(
  args: readonly string[],
  input: string,
  signal?: AbortSignal,
): Promise<Report> {
  signal?.throwIfAborted();
  const child = spawn(findDeno(), [
    ...["run", "--allow-all", "--quiet", "--no-check", `--config=${programFile("deno.json")}`],
    ...[programFile("cluster/main.ts"), ...args],
  ], { env: { DENO_NO_UPDATE_CHECK: "1", ...process.env, SAUROPOD_LAUNCHER_PID: String(process.pid) } });
  let output = "";
  let errors = "";
  child.stdout.setEncoding("utf8").on("data", (text: string) => output += text);
  child.stderr.setEncoding("utf8").on("data", (text: string) => errors = (errors + text).slice(-8_000));
  child.stdin.on("error", () => {}).end(input);
  const interrupt = () => void child.kill("SIGINT");
  signal?.addEventListener("abort", interrupt);
  await new Promise((resolve, reject) => child.on("close", resolve).on("error", reject))
    .finally(() => signal?.removeEventListener("abort", interrupt));
  if (output !== "") return JSON.parse(output);
  signal?.throwIfAborted();
  throw new Error(errors.trim());
}
