/** Runs this checkout's CLI apart from the user's clusters and kubeconfig. */
import { commandEnvVar } from "../../cluster/system/own_name.ts";
import { repositoryRoot } from "../files.ts";

export async function scratchDirectory(
  options: Deno.MakeTempOptions = { prefix: "sauropod-" },
): Promise<{ path: string } & AsyncDisposable> {
  const path = await Deno.makeTempDir(options);
  return { path, [Symbol.asyncDispose]: () => Deno.remove(path, { recursive: true }) };
}

export function environmentIn(scratch: string): Record<string, string> {
  return {
    SAUROPOD_HOME: `${scratch}/home`,
    KUBECONFIG: `${scratch}/kubeconfig`,
    NO_COLOR: "1",
    // Reports quote commands, and their readers have the installed package.
    [commandEnvVar]: "sauropod",
  };
}

/** Returns the command's standard output. @throws {Error} if it exits with another code */
export async function sauropod(scratch: string, args: readonly string[], exitCode = 0): Promise<string> {
  const root = repositoryRoot();
  const { code, stdout, stderr } = await new Deno.Command(Deno.execPath(), {
    args: [
      "run",
      "--allow-all",
      "--quiet",
      "--no-check",
      `--config=${root}/deno.json`,
      `${root}/cluster/main.ts`,
      ...args,
    ],
    cwd: scratch,
    env: environmentIn(scratch),
  }).output();
  const output = new TextDecoder().decode(stdout);
  if (code === exitCode) return output;
  throw new Error(`sauropod ${args.join(" ")} exited with ${code}:\n${output}${new TextDecoder().decode(stderr)}`);
}
