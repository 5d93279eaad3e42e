import { findOnPath } from "../../cluster/system/find_program.ts";
import { cliFlags, type Ran, root, run } from "../e2e/harness.ts";

type Variables = Readonly<Record<string, string>>;

export const chromium = Deno.env.get("CHROMIUM") ?? await findOnPath("chromium") ?? await findOnPath("google-chrome");
export const noChromium = "there is no chromium on the PATH or in CHROMIUM (Debian: chromium)";

const flags = ["run", "--allow-all", "--quiet", "--no-check"];
const ownCli = [Deno.execPath(), ...cliFlags];

/** Runs `cluster dashboard` until it is disposed of. */
export function serveDashboard(args: readonly string[], env: Variables, cli = ownCli): ReturnType<typeof servePage> {
  return servePage(["dashboard", "--url", ...args], env, cli);
}

/** Runs a verb that prints a page's link, until it is disposed of. */
export async function servePage(args: readonly string[], env: Variables, [program = "", ...before] = ownCli) {
  const child = new Deno.Command(program, {
    args: [...before, ...args],
    env: withOwnHome(env),
    stdin: "null",
    stdout: "piped",
    stderr: "piped",
  }).spawn();
  const said = new Response(child.stderr).text();
  const reader = child.stdout.getReader();
  const link = new TextDecoder().decode((await reader.read()).value).trim();
  await reader.cancel();
  if (link === "") throw new Error(`cluster ${args[0]}: exit ${(await child.status).code}\n${await said}`);
  return {
    link,
    pid: child.pid,
    async [Symbol.asyncDispose]() {
      child.kill();
      await Promise.all([child.status, said]);
    },
  };
}

/** Runs a program of tests/browser, which has packages of its own. */
export function inBrowser([file, ...args]: readonly string[], env: Variables): Promise<Ran> {
  return run(Deno.execPath(), [...flags, "--config=deno.json", "--frozen", `${file}`, ...args], {
    cwd: `${root}tests/browser`,
    env: { ...withOwnHome(env), CHROMIUM: chromium ?? "" },
    timeoutMs: 600_000,
  });
}

/** Both download packages the first time: the registry is named in the user's home. */
function withOwnHome({ HOME: _, ...env }: Variables): Variables {
  return env;
}
